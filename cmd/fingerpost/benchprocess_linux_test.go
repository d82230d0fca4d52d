package main

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"fingerpost/internal/testing/nstest"
)

// benchProcess is a Fingerpost or Java name server whose costs are read from /proc.
type benchProcess struct {
	b              *testing.B
	cmd            *exec.Cmd
	remoting, http string
}

func startBenchProcess(b *testing.B, cmd *exec.Cmd) *benchProcess {
	if err := cmd.Start(); err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = cmd.Wait() }) // the end of the context has killed it
	return &benchProcess{b: b, cmd: cmd}
}

// startContainerNode starts a node with the memory limit that it derives from a container with 512 MiB.
func startContainerNode(b *testing.B, home string, flags ...string) *benchProcess {
	flags = append(flags, "--bind-address=127.0.0.1", "--listen-port=0", "--http-listen=127.0.0.1:0")
	cmd, log := exec.CommandContext(b.Context(), os.Args[0], flags...), nstest.NewOutput()
	cmd.Env, cmd.Stderr = []string{asProgram + "=1", "HOME=" + home, "GOMEMLIMIT=460MiB"}, log
	p := startBenchProcess(b, cmd)
	serving := log.Line(b, "serving")
	p.remoting, p.http = serving["remoting"].(string), serving["http"].(string)
	return p
}

// startJavaNameServer runs the jars in lib with the heap and the collector of RocketMQ's runserver.sh.
func startJavaNameServer(b *testing.B, lib string) *benchProcess {
	reserved, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	reserved.Close()
	home := b.TempDir()
	settingsFile := filepath.Join(home, "namesrv.conf")
	settings := fmt.Appendf(nil, "bindAddress=127.0.0.1\nlistenPort=%d\n", reserved.Addr().(*net.TCPAddr).Port)
	if err := os.WriteFile(settingsFile, settings, 0o600); err != nil {
		b.Fatal(err)
	}
	p := startBenchProcess(b, exec.CommandContext(b.Context(), "java", "-Duser.home="+home, "-Drocketmq.home.dir="+home,
		"-Xms4g", "-Xmx4g", "-XX:+UseG1GC", "-XX:G1HeapRegionSize=16m", "-XX:G1ReservePercent=25", "-XX:InitiatingHeapOccupancyPercent=30",
		"-Drmq.logback.configurationFile=rmq.namesrv.logback.xml", "-cp", filepath.Join(lib, "*"), nameServerClass, "-c", settingsFile))
	p.remoting = reserved.Addr().String()
	p.await("Java listens", func() bool {
		conn, err := net.Dial("tcp", p.remoting)
		return err == nil && conn.Close() == nil
	})
	return p
}

func (p *benchProcess) await(what string, isDone func() bool) {
	for began := time.Now(); !isDone(); time.Sleep(200 * time.Millisecond) {
		if time.Since(began) > 5*time.Minute {
			p.b.Fatalf("gave up waiting until %s", what)
		}
	}
}

func (p *benchProcess) stop() {
	if err := p.cmd.Process.Signal(syscall.SIGTERM); err != nil {
		p.b.Fatal(err)
	}
	if err := p.cmd.Wait(); err != nil {
		p.b.Fatal(err)
	}
}

// procNumber returns a field of a file in /proc, counted from the end of label.
func (p *benchProcess) procNumber(file, label string, field int) int {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/%s", p.cmd.Process.Pid, file))
	if err != nil {
		p.b.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(text), label)
	number, err := strconv.Atoi(strings.Fields(rest)[field])
	if err != nil {
		p.b.Fatal(err)
	}
	return number
}

func (p *benchProcess) peakMiB() float64 { return float64(p.procNumber("status", "VmHWM:", 0)) / 1024 }

// cpuMillis returns the CPU time that the process spends during work.
func (p *benchProcess) cpuMillis(work func()) float64 {
	const userField, systemField, millisPerTick = 11, 12, 10
	ticks := func() int { return p.procNumber("stat", ") ", userField) + p.procNumber("stat", ") ", systemField) }
	before := ticks()
	work()
	return float64(millisPerTick * (ticks() - before))
}
