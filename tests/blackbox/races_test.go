package main

import "testing"

func changed(from, to string) step {
	return step{request{Kind: update, Value: to}, reply{Outcome: done, Replaced: from}}
}

func took(r reply) step { return step{request{Kind: take}, r} }

func TestRacesAreJudgedByTheModelOfTheirKey(t *testing.T) {
	first, seen := set("1", wrote("v")), byVersion("")("v")
	one, present := reply{Outcome: done, Found: new(true)}, byVersion(anyVersion)("v")
	for name, it := range map[string]struct {
		key     string
		steps   []step
		isLegal bool
	}{
		"updates in turn":   {"", []step{first, changed("1", "2"), changed("2", "3"), saw("3")}, true},
		"lost update":       {"", []step{first, changed("1", "2"), changed("1", "3"), saw("3")}, false},
		"taken once":        {"", []step{first, took(found("1", "")), took(absent())}, true},
		"taken twice":       {"", []step{first, took(found("1", "")), took(found("1", ""))}, false},
		"another taken":     {"", []step{first, took(found("2", ""))}, false},
		"deleted twice":     {"", []step{first, del(one), del(one)}, false},
		"any version once":  {"", []step{set("2", ok), delIf(present, ok), delIf(present, unmet)}, true},
		"any version twice": {"", []step{first, delIf(present, ok), delIf(present, ok)}, false},
		"siblings": {mergingPrefix,
			[]step{first, swap(seen, "2", ok), changed("1", "3"), delIf(seen, ok), saw("2 3")}, true},
		"merged siblings": {mergingPrefix,
			[]step{first, swap(seen, "2", ok), swap(seen, "3", ok), changed("2 3", "4"), saw("4")}, true},
		"lost sibling": {mergingPrefix,
			[]step{first, swap(seen, "2", ok), swap(seen, "3", ok), saw("3")}, false},
		"deleted sibling": {mergingPrefix,
			[]step{first, swap(seen, "2", ok), delIf(seen, ok), read(absent())}, false},
	} {
		history := inOrder(it.steps...)
		for i := range history {
			history[i].Request.Key = it.key
		}
		if isLinearizable(t, history) != it.isLegal {
			t.Errorf("%s: expected legal = %v", name, it.isLegal)
		}
	}
}
