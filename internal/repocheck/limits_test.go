package repocheck

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"fingerpost/config"
	"fingerpost/internal/testing/manual"
)

//go:generate go test . -run TestLimitsPages -update

// limitRow is a row of the manual's tables of limits. In its texts, {FORM SOURCE} stands for a value from the code.
// FORM is count, size or time. SOURCE is a setting with a default, or a constant as DIRECTORY:NAME.
type limitRow struct{ english, chinese string }

var remotingLimits = []limitRow{
	{
		english: "On the remoting port | Limit | When it is exceeded",
		chinese: "remoting 端口 | 限额 | 超出时",
	},
	{
		english: "connections | {count remoting.maxConnections} | an idle connection is closed, but never a registered broker's",
		chinese: "连接数 | {count remoting.maxConnections} | 关闭一个空闲连接，但不会关闭已注册 Broker 的连接",
	},
	{
		english: "request or response | {size remoting.frameMaxLength} | the connection is closed",
		chinese: "单个请求或响应 | {size remoting.frameMaxLength} | 关闭连接",
	},
	{
		english: "request header | {size remoting/wire:defaultHeaderLimit} | the connection is closed",
		chinese: "请求头 | {size remoting/wire:defaultHeaderLimit} | 关闭连接",
	},
	{
		english: "fields in a header | {count remoting/wire:MaxFields} | the connection is closed",
		chinese: "请求头的字段数 | {count remoting/wire:MaxFields} | 关闭连接",
	},
	{
		english: "nesting of JSON | {count remoting/wire:maxDepth} | response code 1; in a header, the connection is closed",
		chinese: "JSON 的嵌套层数 | {count remoting/wire:maxDepth} | 响应码 1；在请求头中则关闭连接",
	},
	{
		english: "topics in one registration | {count remoting/wire:defaultMaxTopics} | response code 1",
		chinese: "单次注册的 Topic 数 | {count remoting/wire:defaultMaxTopics} | 响应码 1",
	},
	{
		english: "registration after decompression | {size remoting/wire:defaultMaxInflated} | response code 1",
		chinese: "解压后的注册信息 | {size remoting/wire:defaultMaxInflated} | 响应码 1",
	},
	{
		english: "JSON values in one registration, except queue ids | {count remoting/wire:baseEntries}, and one more " +
			"for each {count remoting/wire:bytesPerEntry} bytes | response code 1",
		chinese: "单次注册的 JSON 值个数（不含队列 ID） | {count remoting/wire:baseEntries}，" +
			"每 {count remoting/wire:bytesPerEntry} 字节再加一个 | 响应码 1",
	},
	{
		english: "attributes of one topic | {count remoting/wire:maxAttributes} | response code 1",
		chinese: "一个 Topic 的属性数 | {count remoting/wire:maxAttributes} | 响应码 1",
	},
	{
		english: "registration of a single topic (217) | {size remoting:maxTopicBody} | response code 1",
		chinese: "单个 Topic 的注册请求（217） | {size remoting:maxTopicBody} | 响应码 1",
	},
	{
		english: "change of settings (318) | {size remoting:maxConfigBody} | response code 1",
		chinese: "修改配置的请求（318） | {size remoting:maxConfigBody} | 响应码 1",
	},
	{
		english: "filter servers of one broker | {count remoting/wire:maxFilterServers} | response code 1",
		chinese: "一个 Broker 的 Filter Server 数 | {count remoting/wire:maxFilterServers} | 响应码 1",
	},
	{
		english: "broker name or address | {count registry:maxNameBytes} bytes | response code 1",
		chinese: "Broker 的名称或地址 | {count registry:maxNameBytes} 字节 | 响应码 1",
	},
	{
		english: "brokers with one broker name | {count registry:maxMembers} | response code 1",
		chinese: "一个 Broker 组的节点数 | {count registry:maxMembers} | 响应码 1",
	},
	{
		english: "key-value table | {size internal/kvfile:MaxTable} | response code 1; over HTTP, status 503",
		chinese: "KV 配置的总大小 | {size internal/kvfile:MaxTable} | 响应码 1；HTTP 为状态码 503",
	},
	{
		english: "memory for requests and unread responses | {size remoting:DefaultMemory} | stalled connections are closed",
		chinese: "请求和未读取响应占用的内存 | {size remoting:DefaultMemory} | 关闭停止收发的连接",
	},
	{
		english: "idle time | {time serverChannelMaxIdleTimeSeconds} | the connection is closed",
		chinese: "空闲时间 | {time serverChannelMaxIdleTimeSeconds} | 关闭连接",
	},
	{
		english: "time to read a response | {time remoting:defaultWriteTimeout} | the connection is closed",
		chinese: "读取响应的时间 | {time remoting:defaultWriteTimeout} | 关闭连接",
	},
	{
		english: "time for a TLS handshake | {time remoting:defaultHandshakeTimeout} | the connection is closed",
		chinese: "TLS 握手的时间 | {time remoting:defaultHandshakeTimeout} | 关闭连接",
	},
}

var httpLimits = []limitRow{
	{
		english: "On the HTTP port | Limit | When it is exceeded",
		chinese: "HTTP 端口 | 限额 | 超出时",
	},
	{
		english: "connections | {count internal/server:maxHTTPConnections} | a connection without a credential is closed",
		chinese: "连接数 | {count internal/server:maxHTTPConnections} | 关闭一个没有凭据的连接",
	},
	{
		english: "URL and headers | {size internal/server:maxHeaderBytes}, and 4 KiB more with HTTP/1 | status 431",
		chinese: "URL 和请求头 | {size internal/server:maxHeaderBytes}，HTTP/1 另有 4 KiB 余量 | 状态码 431",
	},
	{
		english: "request body | {size internal/httpapi:MaxBody}; a registration {size handlers:maxRegistrationBytes}, " +
			"a batch {size handlers:maxBatchBodyBytes}, a sign-in {size handlers:maxLoginBytes} | status 413",
		chinese: "请求体 | {size internal/httpapi:MaxBody}；注册 {size handlers:maxRegistrationBytes}，" +
			"批量请求 {size handlers:maxBatchBodyBytes}，登录 {size handlers:maxLoginBytes} | 状态码 413",
	},
	{
		english: "topics in one registration | {count handlers:maxTopics} | status 413",
		chinese: "单次注册的 Topic 数 | {count handlers:maxTopics} | 状态码 413",
	},
	{
		english: "topics in one batch | {count handlers:maxBatchTopics} | status 400",
		chinese: "单次批量请求的 Topic 数 | {count handlers:maxBatchTopics} | 状态码 400",
	},
	{
		english: "nesting of JSON | 10,000 | status 400",
		chinese: "JSON 的嵌套层数 | 10,000 | 状态码 400",
	},
	{
		english: "time to send the headers | {time internal/server:headerTimeout} | the connection is closed",
		chinese: "发送请求头的时间 | {time internal/server:headerTimeout} | 关闭连接",
	},
	{
		english: "time to send a body | {time internal/httpapi:bodyTimeout}; " +
			"{time internal/httpapi:anonymousBodyTimeout} without a credential | status 408",
		chinese: "发送请求体的时间 | {time internal/httpapi:bodyTimeout}；没有凭据时 {time internal/httpapi:anonymousBodyTimeout} | 状态码 408",
	},
	{
		english: "time to read a response | {time internal/admission/httpconn:WriteTimeout} " +
			"for each {size internal/httpapi:bodyPartSize} | the connection is closed",
		chinese: "读取响应的时间 | 每 {size internal/httpapi:bodyPartSize} {time internal/admission/httpconn:WriteTimeout} | 关闭连接",
	},
	{
		english: "unread responses to all callers without a credential | {size internal/httpapi:maxInFlightBytes} | the oldest response is cut off",
		chinese: "无凭据调用方未读取的响应总量 | {size internal/httpapi:maxInFlightBytes} | 中断最早的响应",
	},
	{
		english: "websockets and event streams | {count http.maxWatchers} | status 429",
		chinese: "WebSocket 和事件流 | {count http.maxWatchers} | 状态码 429",
	},
	{
		english: "message from a websocket client | {size web:maxRequestBytes} | the websocket is closed with code 1009",
		chinese: "WebSocket 客户端发送的单条消息 | {size web:maxRequestBytes} | 以关闭码 1009 关闭 WebSocket",
	},
	{
		english: "subscriptions of one websocket | {count web:maxSubscriptions} | an error message",
		chinese: "单个 WebSocket 的订阅数 | {count web:maxSubscriptions} | 返回错误消息",
	},
	{
		english: "names or patterns in each list of a subscription | {count web:maxFilterValues} | an error message",
		chinese: "订阅中每个列表的名称或通配模式数 | {count web:maxFilterValues} | 返回错误消息",
	},
	{
		english: "long polls | {count internal/httpapi:maxLongPolls} | status 429",
		chinese: "长轮询 | {count internal/httpapi:maxLongPolls} | 状态码 429",
	},
	{
		english: "concurrent requests on one HTTP/2 connection | {count internal/server:maxHTTP2Streams} | the client needs another connection",
		chinese: "单个 HTTP/2 连接上的并发请求 | {count internal/server:maxHTTP2Streams} | 客户端需要另建连接",
	},
	{
		english: "password attempts for one user from one address | {count internal/auth:maxAttempts}, " +
			"then one every {time internal/auth:AttemptInterval} | status 429",
		chinese: "单个地址对同一用户的密码尝试 | {count internal/auth:maxAttempts} 次，之后每 {time internal/auth:AttemptInterval} 1 次 | 状态码 429",
	},
}

var fileAndClientLimits = []limitRow{
	{
		english: "In files and clients | Limit | When it is exceeded",
		chinese: "文件和客户端 | 限额 | 超出时",
	},
	{
		english: "settings file, or a file in `kvConfigPath` that is no key-value table | {size internal/kvfile:maxSmallFile} | " +
			"the server does not start",
		chinese: "配置文件，或 `kvConfigPath` 指向的非 KV 配置文件 | {size internal/kvfile:maxSmallFile} | 服务器不启动",
	},
	{
		english: "settings in one file or request | {count config:maxProperties} | the file or request is refused",
		chinese: "一个文件或请求中的配置项数 | {count config:maxProperties} | 拒绝该文件或请求",
	},
	{
		english: "key-value file | half of the memory limit, at least {size internal/kvfile:minLargeLimit} | the server does not start",
		chinese: "KV 配置文件 | 内存上限的一半，至少 {size internal/kvfile:minLargeLimit} | 服务器不启动",
	},
	{
		english: "warm restart file, also after decompression | the same | routes and events are neither restored nor saved",
		chinese: "重启保留路由的文件（含解压后） | 同上 | 既不恢复也不保存路由和事件",
	},
	{
		english: "sessions file | {size internal/auth:maxSessionsFile} | sessions are neither restored nor saved",
		chinese: "会话文件 | {size internal/auth:maxSessionsFile} | 既不恢复也不保存会话",
	},
	{
		english: "tokens file, users file, certificate or private key | {size internal/input/textfile:maxSize} | the file is refused",
		chinese: "令牌文件、用户文件、证书或私钥 | {size internal/input/textfile:maxSize} | 拒绝该文件",
	},
	{
		english: "file with one token | {size internal/auth:maxTokenFile} | the file is refused",
		chinese: "只含一个令牌的文件 | {size internal/auth:maxTokenFile} | 拒绝该文件",
	},
	{
		english: "file with the console's key for brokers | {size internal/console/brokers:maxKeyFile} | the file is refused",
		chinese: "监控台访问 Broker 的密钥文件 | {size internal/console/brokers:maxKeyFile} | 拒绝该文件",
	},
	{
		english: "JSON values in a response of a name server or broker | {count remoting/wire:maxEntries} | the request fails",
		chinese: "NameServer 或 Broker 单个响应中的 JSON 值个数 | {count remoting/wire:maxEntries} | 该请求失败",
	},
	{
		english: "brokers that another name server lists | {count internal/nsclient:maxListedBrokers}; " +
			"{count internal/nsclient:maxListedMembers} with one broker name | the request fails",
		chinese: "其他 NameServer 列出的 Broker 数 | {count internal/nsclient:maxListedBrokers}；" +
			"每个 Broker 组 {count internal/nsclient:maxListedMembers} | 该请求失败",
	},
	{
		english: "memory for {count internal/nsclient:maxBatchSize} routes from another name server | " +
			"{size internal/nsclient:maxBatchMemory} | the comparison, or the console's reading of routes, fails",
		chinese: "从其他 NameServer 读取的 {count internal/nsclient:maxBatchSize} 条路由占用的内存 | " +
			"{size internal/nsclient:maxBatchMemory} | 本次比较或监控台的本次路由读取失败",
	},
	{
		english: "HTTP response to a command | {size internal/cli:maxResponse} | the command fails",
		chinese: "命令收到的 HTTP 响应 | {size internal/cli:maxResponse} | 命令失败",
	},
	{
		english: "response to the Go, Python or Node.js client | {size api:DefaultMaxBody} | " +
			"an error; Go's `Get`, `Send` and `Raw` have a limit only with `Options.MaxBody`",
		chinese: "Go、Python 或 Node.js 客户端收到的响应 | {size api:DefaultMaxBody} | 返回错误；Go 的 `Get`、`Send` 和 `Raw` 仅在设置 `Options.MaxBody` 后才有限额",
	},
}

// TestLimitsPages checks that the limits in the manual are those of the code.
func TestLimitsPages(t *testing.T) {
	atRoot(t)
	var english, chinese strings.Builder
	for _, rows := range [][]limitRow{remotingLimits, httpLimits, fileAndClientLimits} {
		for i, row := range rows {
			fmt.Fprintf(&english, "| %s |\n", withValues(t, row.english, "%s s", "%s (`%s`)"))
			fmt.Fprintf(&chinese, "| %s |\n", withValues(t, row.chinese, "%s 秒", "%s（`%s`）"))
			if i == 0 {
				english.WriteString("|---|---|---|\n")
				chinese.WriteString("|---|---|---|\n")
			}
		}
		english.WriteString("\n")
		chinese.WriteString("\n")
	}
	for file, text := range map[string]string{"docs/configuration.md": english.String(), "docs/zh-CN/configuration.md": chinese.String()} {
		manual.Check(t, manual.Table{Page: file, Source: "the constants named in internal/repocheck/limits_test.go", Text: text}, *update)
	}
}

var limitValue = regexp.MustCompile(`\{(count|size|time) ([^}]+)\}`)

// withValues replaces the placeholders of a [limitRow]. The formats are those of a time, and of a value with its setting.
func withValues(t *testing.T, text, secondsFormat, settingFormat string) string {
	t.Helper()
	return limitValue.ReplaceAllStringFunc(text, func(placeholder string) string {
		form, from, _ := strings.Cut(strings.Trim(placeholder, "{}"), " ")
		if dir, name, isConstant := strings.Cut(from, ":"); isConstant {
			return formatLimit(constantValue(t, dir, name), form, secondsFormat)
		}
		return fmt.Sprintf(settingFormat, formatLimit(defaultValue(t, from), form, secondsFormat), from)
	})
}

func formatLimit(n int64, form, secondsFormat string) string {
	switch {
	case form == "time":
		return fmt.Sprintf(secondsFormat, fmt.Sprint(time.Duration(n).Seconds()))
	case form == "size" && n%(1<<20) == 0:
		return fmt.Sprintf("%d MiB", n>>20)
	case form == "size":
		return fmt.Sprintf("%g KiB", float64(n)/(1<<10))
	}
	digits := strconv.FormatInt(n, 10)
	for i := len(digits) - 3; i > 0; i -= 3 {
		digits = digits[:i] + "," + digits[i:]
	}
	return digits
}

// defaultValue returns the default of a setting that is a number. A time is in nanoseconds.
func defaultValue(t *testing.T, key string) int64 {
	t.Helper()
	s, ok := config.Find(key)
	if !ok {
		t.Fatalf("there is no setting %s", key)
	}
	defaults := config.Default("~", "~/.local/state")
	n, err := strconv.ParseInt(s.Format(&defaults), 10, 64)
	if err != nil {
		t.Fatalf("the default of %s: %v", key, err)
	}
	return n * max(int64(s.Unit), 1)
}

// constantValue reads a number or a duration from the source, because most limits are not exported.
func constantValue(t *testing.T, dir, name string) int64 {
	t.Helper()
	for _, s := range sources(t) {
		if s.dir != dir || s.isTest() {
			continue
		}
		for node := range ast.Preorder(s.ast) {
			spec, ok := node.(*ast.ValueSpec)
			if !ok || spec.Names[0].Name != name || len(spec.Values) == 0 {
				continue
			}
			expression := strings.ReplaceAll(types.ExprString(spec.Values[0]), "time.Second", "1e9")
			result, err := types.Eval(token.NewFileSet(), nil, token.NoPos, expression)
			if err != nil {
				t.Fatalf("%s: %v", s.at(spec), err)
			}
			n, _ := constant.Int64Val(constant.ToInt(result.Value)) // no limit is too large
			return n
		}
	}
	t.Fatalf("%s has no constant %s", dir, name)
	return 0
}
