//! Histories as other programs write them, and data types beyond registers.

use super::*;
use crate::import::read;

/// Operations such as `add 2; read 2`, one after the other.
pub fn serial(calls: &str) -> String {
    let lines = |call: &str| {
        let invoked = if call.starts_with("read") { "read nil" } else { call };
        format!("0 :invoke :{invoked}\n0 :ok :{call}\n")
    };
    calls.split("; ").map(lines).collect()
}

#[test]
fn each_data_type_tells_a_right_read_from_a_wrong_one() {
    for (calls, right, wrong) in [
        ("add 2; add -5; read ?", "-3", "2"),
        ("incr nil; inc 4; decr nil; read ?", "4N", "nil"),
        ("add [a 2]; read [b 0]; read [a ?]", "2", "0"),
        ("txn [[:write 4 9]]; txn [[:read 4 ?]]", "9", "nil"),
        ("txn [[:append 4 1]]; txn [[:append 4 2]]; txn [[:r 4 ?]]", "[1 2]", "[12]"),
        ("append 1; append 2; read ?", "[1, 2]", "[2 1]"),
        ("write 1; write \"1\"; read ?", "\"1\"", "1"),
        ("write {:a 1, :b #{1 2}}; read ?", "{:b #{2 1} :a 1}", "{:a 1 :b [1 2]}"),
        ("write ##Inf; read ?", "##Inf", "##-Inf"),
        ("write [\\] #_ 4 2 3]; read ?", "(\\] 2.0 3)", "[\\) 2 3]"),
        ("write \"é\"; read ?", "\"\\u00e9\"", "\"e\""),
        ("write 7; write [1 2]; read ?", "[1 2]", "7"),
    ] {
        let verdicts = [right, wrong].map(|it| holds(&serial(&calls.replace('?', it))));
        assert_eq!(verdicts, [true, false], "{calls}");
    }
}

#[test]
fn a_written_zero_is_not_a_missing_value() {
    for (before, after, expected) in [("", "", false), ("", "0", true), ("0", "0", true)] {
        let rows = format!("1,a,get,{before},1,2,ok\n1,a,put,0,3,4,ok\n2,a,get,{after},5,6,ok");
        assert_eq!(holds(&format!("{}\n{rows}", table::HEADER)), expected, "{rows}");
    }
}

#[test]
fn pairs_can_be_values() {
    let text = serial("write [1 2]; write [3 4]");
    let last_key = |single_key| read(text.as_bytes(), single_key).unwrap().operations[1].key;
    assert_eq!([false, true].map(last_key), [1, 0]);
}

#[test]
fn an_initial_value_has_the_type_of_its_key() {
    for (initial, calls) in
        [("5", "add 2; read 7"), ("[1]", "append 2; read [1 2]"), ("a b", "read \"a b\"")]
    {
        let text = serial(calls);
        let mut imported = import(&text).unwrap();
        imported.start_with(initial);
        let history = History::new(imported.operations).unwrap();
        assert_eq!(CHECKS[0].judge(&history, &Settings::default()).kept, 1, "{calls}");
    }
}

#[test]
fn a_table_may_have_text_and_gaps() {
    let rows = "1,user:1,PUT,\"a,b\",1,2,ok\n1,1,get,,3,4,ok\n1,0,put,x,5,,info\n";
    let text = |read: &str| format!("{}\n{rows}2,user:1,get,{read},7.0,8E+00,ok", table::HEADER);
    assert!(holds(&text("\"a,b\"")) && !holds(&text("NULL")) && !holds(&text("a")));
    let text = text("a");
    let imported = import(&text).unwrap();
    let keys = imported.operations.iter().map(|it| imported.key(it.key));
    assert_eq!(Vec::from_iter(keys), ["user:1", "1", "0", "user:1"]);
}

#[test]
fn what_would_be_misread_is_refused() {
    let row = |row: &str| format!("Title\r\n{},note\r\n\r\n{row}\r\n", table::HEADER);
    for (text, line, cause) in [
        (row("1,1,read,1.23457E+15,1,2,done"), 4, "was rounded"),
        (row("1,1,read,#REF!,1,2,done"), 4, "spreadsheet formula"),
        (row("1,1,read,1,1.000,2.000,done"), 4, "thousands separators"),
        (row("1,1,write,,1,2,done"), 4, "the value that was written"),
        (row("1,1,read,1,1,2,done,\"a\n1,1,read,1,3,4,done"), 4, "quote is not closed"),
        (row("").replace("note", "Key"), 2, "`key` appears twice"),
        (row("").replace("ended_us", "ended_ms"), 2, "`ended_us` is missing"),
        (serial("txn [[:r 1 nil] [:w 1 2]]"), 1, "one operation"),
        (serial("add 1; read :x"), 4, "is a counter"),
        (serial("incr 1; append 2"), 3, "as a counter"),
    ] {
        let error = import(&text).unwrap_err();
        assert!(error.line == line && error.problem.contains(cause), "{text}: {error}");
    }
}
