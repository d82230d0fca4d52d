package handlers

import "testing"

func TestBodyWithByteOrderMark(t *testing.T) {
	e := newEnv(t)
	const key = v1 + "/kv/n/k"
	e.admin("PUT", key, "\ufeff{\"value\":\"值\"}", "Content-Type", "application/json").wantStatus(t, 201)
	e.admin("PUT", key, "\ufeff{\"value\":\"\xff\"}", "Content-Type", "application/json").wantProblem(t, 400, "malformed-json")
	if got := string(e.get(key + "?raw").body); got != "值" {
		t.Errorf("the value is %q, want 值", got)
	}
}
