package config

import (
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"fingerpost/internal/input/textfile"
)

// javaSettings are settings of the Java NameServer that have no effect here. They are kept in
// the file, so that a Java node can use it again, and returned by request 319. Those with a
// value, Java's default, are always returned, and the others if the file has them, like those of
// javaParts.
var javaSettings = parseKeyValues(`
	clientRequestThreadPoolNums=8
	clientRequestThreadPoolQueueCapacity=50000
	clusterTest=false
	defaultThreadPoolNums=16
	defaultThreadPoolQueueCapacity=10000
	enableControllerInNamesrv=false
	serverAsyncSemaphoreValue=64
	serverCallbackExecutorThreads=0
	serverNettyWorkerGroupEnable=true
	serverOnewaySemaphoreValue=256
	serverPooledByteBufAllocatorEnable=true
	serverSelectorThreads=3
	serverSocketBacklog=1024
	serverSocketRcvBufSize=0
	serverSocketSndBufSize=0
	serverWorkerThreads=8
	unRegisterBrokerQueueCapacity=3000
	useEpollNativeSelector=false
	writeBufferHighWaterMark=0
	writeBufferLowWaterMark=0

	channelNotActiveInterval connectTimeoutMillis disableCallbackExecutor disableNettyWorkerGroup electMasterMaxRetryCount
	enableElectUncleanMaster enableReconnectForGoAway isProcessReadEvent mappedFileSize maxReconnectIntervalTimeSeconds
	namesrvAddr rocketmq.namesrv.addr
	notifyBrokerRoleChanged processReadEvent rocketmq.home.dir rocketmq.remoting.version rocketmqHome scanAvailableNameSrv
	scanInactiveMasterInterval socksProxyConfig tls.config.file tls.enable tls.server.keyPassword tls.test.mode.enable useTLS user.home`)

// inertSettings returns the javaSettings that also have a flag and a variable. They have no field
// in [Config].
func inertSettings() (all []*Setting) {
	for _, key := range slices.Sorted(maps.Keys(javaSettings)) {
		s := &Setting{Key: key, Doc: inertDoc, Group: "Deprecated", Default: javaSettings[key], Java: true, Deprecated: true}
		switch {
		case key == "rocketmqHome":
			s.inertType = "string"
		case s.Default == "":
			continue
		case s.Default == "true", s.Default == "false":
			s.inertType, s.Live = "bool", true
		default:
			s.inertType, s.Live, s.Max = "int", true, math.MaxInt32
		}
		all = append(all, s)
	}
	return all
}

// inertDoc describes all settings that only the Java NameServer uses.
const inertDoc = "no effect: kept for the Java NameServer"

// parseInert returns the value of an inert setting in its canonical form.
func (s *Setting) parseInert(text string) (string, error) {
	text = strings.TrimSpace(text)
	if s.inertType == "bool" {
		if word := strings.ToLower(text); word == "true" || word == "false" {
			return word, nil
		}
	} else if n, err := s.parseNumber(text); err == nil && n >= 0 {
		return s.number(n), nil
	}
	return "", s.wrong(text)
}

// javaParts are the beginnings of all settings of parts that only the Java NameServer has. None of ours
// begins with them.
var javaParts = regexp.MustCompile(`^(client|controller|jRaft|metric|tls\.client\.|com\.rocketmq\.remoting\.(socket|write)\.)`)

// missing are the Java settings whose effect would be missed, with what to do instead.
var missing = map[string]string{
	"clusterTest":               "this server does not look for unknown topics in another environment",
	"enableControllerInNamesrv": "this server has no controller: run RocketMQ's controller as a separate process",
	"serverSocketRcvBufSize":    "this server lets the operating system size socket buffers",
	"serverSocketSndBufSize":    "this server lets the operating system size socket buffers",
	"tls.config.file":           "that file is read only if JAVA_OPT_EXT names it with -D, as in Java",
	"tls.server.keyPassword":    textfile.EncryptedKeyAdvice,
}

// secrets are the Java settings that are never returned.
var secrets = map[string]bool{
	"metricsGrpcExporterHeader": true, "socksProxyConfig": true, "tls.client.keyPassword": true, "tls.server.keyPassword": true,
}

// parseKeyValues parses a list of key=value or key.
func parseKeyValues(text string) map[string]string {
	m := make(map[string]string)
	for field := range strings.FieldsSeq(text) {
		key, value, _ := strings.Cut(field, "=")
		m[key] = value
	}
	return m
}

// asJava returns the value of a Java setting as request 319 returns it. Java treats every boolean
// other than "true" as false.
func asJava(key, text string) string {
	text = strings.TrimSpace(text)
	if d := javaSettings[key]; d == "true" || d == "false" {
		return strconv.FormatBool(strings.EqualFold(text, "true"))
	}
	return text
}

// isJava reports whether only the Java NameServer has a setting.
func isJava(key string) bool {
	_, ok := javaSettings[key]
	return ok || javaParts.MatchString(key)
}
