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

// javaOnlyDefaults lists the Java NameServer's settings that have no effect here, with their Java
// defaults. They are kept in the properties file, so that a Java NameServer can use the file again.
//
// GET_NAMESRV_CONFIG always returns the keys that have a default below. It returns any other
// Java-only key only if that key is set.
var javaOnlyDefaults = parseKeyValues(`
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
	defaultEventExecutorGroupEnable enableTransparentRetry isScanAvailableNameSrv jraftConfig preferredDirectByteBuffer
	namesrvAddr registerNameServerPeriod rocketmq.namesrv.addr
	notifyBrokerRoleChanged processReadEvent rocketmq.home.dir rocketmq.remoting.version rocketmqHome scanAvailableNameSrv
	scanInactiveMasterInterval socksProxyConfig tls.config.file tls.enable tls.server.keyPassword tls.test.mode.enable useTLS user.home`)

// javaOnlySettings returns a [Setting] for each Java-only key that has a default, so that these keys
// are also accepted as flags and environment variables. They have no field in [Config].
func javaOnlySettings() (all []*Setting) {
	for _, key := range slices.Sorted(maps.Keys(javaOnlyDefaults)) {
		s := &Setting{
			Key:        key,
			Doc:        noOpDoc,
			Group:      "Deprecated",
			Default:    javaOnlyDefaults[key],
			Java:       true,
			Deprecated: true,
		}

		switch {
		case key == "rocketmqHome":
			// Include this key although it has no default: ROCKETMQ_HOME can supply its value.
			s.javaOnlyType = "string"
		case s.Default == "":
			continue
		case s.Default == "true", s.Default == "false":
			s.javaOnlyType = typeBool
			s.Live = true
		default:
			s.javaOnlyType = typeInt
			s.Live = true
			s.Max = math.MaxInt32
		}
		all = append(all, s)
	}
	return all
}

// noOpDoc is the help text of every setting that only the Java NameServer uses.
const noOpDoc = "no effect: kept for the Java NameServer"

// parseJavaOnlyValue validates the value of a no-op setting and returns its canonical form.
func (s *Setting) parseJavaOnlyValue(text string) (string, error) {
	text = strings.TrimSpace(text)
	if s.javaOnlyType == typeBool {
		if word := strings.ToLower(text); word == "true" || word == "false" {
			return word, nil
		}
	} else if n, err := s.parseNumber(text); err == nil && n >= 0 {
		return s.formatNumber(n), nil
	}
	return "", s.rangeError(text)
}

// javaOnlyKeyPattern matches the keys of components that only the Java NameServer has. It matches no key of [Config].
var javaOnlyKeyPattern = regexp.MustCompile(`^(client|controller|jRaft|metric|` +
	`tls\.client\.|com\.rocketmq\.remoting\.(socket|write)\.)`)

// unsupportedSettingWarnings has the warning text for each Java-only setting that an operator may be relying on.
var unsupportedSettingWarnings = map[string]string{
	"clusterTest":               "this server does not look for unknown topics in another environment",
	"enableControllerInNamesrv": "this server has no controller: run RocketMQ's controller as a separate process",
	"registerNameServerPeriod":  "only brokers read it: move it to the broker's file",
	"serverSocketRcvBufSize":    "this server lets the operating system size socket buffers",
	"serverSocketSndBufSize":    "this server's send buffers have a fixed size",
	"tls.config.file":           "that file is read only if JAVA_OPT_EXT names it with -D, as in Java",
	"tls.server.keyPassword":    textfile.EncryptedKeyAdvice,
}

// secretKeys are the Java-only settings whose values are never shown.
var secretKeys = map[string]bool{
	"metricsGrpcExporterHeader": true,
	"socksProxyConfig":          true,
	"tls.client.keyPassword":    true,
	"tls.server.keyPassword":    true,
}

// parseKeyValues parses whitespace-separated entries of the form key=value. A key alone has the value "".
func parseKeyValues(text string) map[string]string {
	m := make(map[string]string)
	for field := range strings.FieldsSeq(text) {
		key, value, _ := strings.Cut(field, "=")
		m[key] = value
	}
	return m
}

// formatAsJava formats the value of a Java-only setting for GET_NAMESRV_CONFIG. As in Java, a
// boolean setting is false unless its text is "true".
func formatAsJava(key, text string) string {
	text = strings.TrimSpace(text)
	if javaDefault := javaOnlyDefaults[key]; javaDefault == "true" || javaDefault == "false" {
		return strconv.FormatBool(strings.EqualFold(text, "true"))
	}
	return text
}

// isJavaOnly reports whether key names a setting that only the Java NameServer has.
func isJavaOnly(key string) bool {
	_, ok := javaOnlyDefaults[key]
	return ok || javaOnlyKeyPattern.MatchString(key)
}
