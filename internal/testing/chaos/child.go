package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"
	"time"

	"fingerpost/registry"
)

// child is the program in a separate process.
type child struct {
	cmd       *exec.Cmd
	home      string
	addr, url string
	ended     chan struct{}
}

// startChild builds the program and starts it on free ports. It must be called in a folder of
// the module.
func startChild() (_ *child, err error) {
	c := &child{ended: make(chan struct{})}
	if c.home, err = os.MkdirTemp("", "chaos"); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, os.RemoveAll(c.home))
		}
	}()

	binary := filepath.Join(c.home, "fingerpost")
	module := path.Dir(reflect.TypeFor[registry.Registry]().PkgPath())
	if out, err := exec.CommandContext(context.Background(),
		"go", "build", "-o", binary, module+"/cmd/fingerpost").CombinedOutput(); err != nil {
		return nil, fmt.Errorf("build the program: %w\n%s", err, out)
	}

	c.cmd = exec.CommandContext(context.Background(), binary,
		"--bind-address=127.0.0.1", "--listen-port=0", "--http-listen=127.0.0.1:0", "--log-format=json")
	c.cmd.Env = append(os.Environ(), "HOME="+c.home, "XDG_STATE_HOME=")
	log, err := c.cmd.StderrPipe()
	if err != nil {
		return nil, err
	}
	if err := c.cmd.Start(); err != nil {
		return nil, err
	}

	in := bufio.NewScanner(log)
	said := ""
	for c.addr == "" {
		if !in.Scan() {
			return nil, errors.Join(errors.New("the server did not start:\n"+said), in.Err(), c.cmd.Wait())
		}
		said += in.Text() + "\n"
		var line struct{ Msg, Remoting, HTTP string }
		if json.Unmarshal(in.Bytes(), &line) == nil && line.Msg == "serving" {
			c.addr = line.Remoting
			c.url = "http://" + line.HTTP
		}
	}

	go func() {
		defer close(c.ended)
		_, _ = io.Copy(io.Discard, log) // ends when the server exits
	}()
	return c, nil
}

// stop terminates the server, which must exit without being killed.
func (c *child) stop() error {
	err := c.cmd.Process.Signal(os.Interrupt)
	timer := time.AfterFunc(patience, func() { _ = c.cmd.Process.Kill() }) // Wait reports the kill
	defer timer.Stop()
	<-c.ended
	return errors.Join(err, c.cmd.Wait(), os.RemoveAll(c.home))
}

// usage returns the metrics of the server by name.
func (c *child) usage() (map[string]float64, error) {
	client := http.Client{Timeout: patience}
	defer client.CloseIdleConnections()
	resp, err := client.Get(c.url + "/metrics")
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()

	all := make(map[string]float64)
	in := bufio.NewScanner(resp.Body)
	for in.Scan() {
		name, value, _ := strings.Cut(in.Text(), " ")
		if n, err := strconv.ParseFloat(value, 64); err == nil {
			all[name] = n
		}
	}
	return all, in.Err()
}
