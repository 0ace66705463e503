//! Tests of the history formats.
#![allow(clippy::unwrap_used)]
mod formats;
mod properties;

use super::table;
use crate::{Action, CHECKS, History, LAST_READER, LOADER, Operation, Outcome, Settings, Value};
use quorate_schema::text::Text;

/// Decodes the text as the command line does.
fn import(text: &str) -> Result<super::Imported, super::Error> {
    super::read(Text::new(text.as_bytes()), false)
}

fn operations(text: &str) -> Vec<Operation> {
    import(text).unwrap().operations
}

/// Whether a history is linearizable.
fn holds(text: &str) -> bool {
    let history = History::new(operations(text)).unwrap();
    CHECKS[0].judge(&history, &Settings::default()).broken == 0
}

const MAPS: &str = r#"; a comment
[{:process 4, :type :invoke, :f :write, :value 2, :time 5}
 #jepsen.history.Op{:index 1, :time 9, :type :ok, :process 4, :f :write, :value 2}
 {:process :nemesis, :type :info, :f :start, :value #{"n1" "n2"}}
 {:process 6, :type :invoke, :f :read, :value nil}
 {:process 7, :type :invoke, :f :cas, :value [2 3]}
 {:process 6, :type :ok, :f :read, :value 2}
 {:process 7, :type :info, :f :cas, :value [2 3], :error :timeout}
 {:process 8, :type :invoke, :f :write, :value 9}]
"#;

#[test]
fn maps_become_operations() {
    let found = operations(MAPS);
    let value = |text: &str| Value::of(text.as_bytes());
    let swap = Action::CompareAndSet { expected: value("2"), new: value("3") };
    let rows: Vec<_> = found
        .iter()
        .map(|it| (it.client, it.action, it.outcome, it.invoked_us, it.ended_us))
        .collect();
    let expected = [
        (4, Action::Write(value("2")), Outcome::Done, 1, 2),
        (6, Action::Read(value("2")), Outcome::Done, 4, 6),
        (7, swap, Outcome::Unknown, 5, 7),
        (8, Action::Write(value("9")), Outcome::Unknown, 8, 9),
    ];
    assert_eq!(rows, expected);
    let imported = import(MAPS).unwrap();
    assert_eq!(
        (imported.value(value("2")), imported.value(Value(0))),
        ("2".into(), "nothing".into())
    );
    assert_eq!((imported.time(4), imported.time(9)), ("line 5".into(), "the end".into()));
}

#[test]
fn lines_of_a_log_and_of_a_history_say_the_same() {
    let history = "0\t:invoke\t:write\t1\n\
                   0\t:ok\t:write\t1\n\
                   3\t:invoke\t:read\tnil\n\
                   3\t:fail\t:read\tnil\t:timeout\n";
    let log = "INFO  jepsen.core - Running test\n\
               INFO  jepsen.util - 0\t:invoke\t:write\t1\n\
               INFO  jepsen.util - 0\t:ok\t:write\t1\n\
               INFO [2019-04-17 17:38:16,855] jepsen worker 3 - jepsen.util 3 :invoke :read nil\n\
               INFO  jepsen.util - 3   :fail   :read  :timed-out\n";
    assert_eq!(operations(history), operations(log));
    assert_eq!(operations(log).len(), 2);
}

#[test]
fn keys_stand_beside_the_value_or_in_it() {
    let text = "{:process 1, :type :invoke, :f :write, :value [x 1]}\n\
                {:process 1, :type :ok, :f :write, :value [x 1]}\n\
                {:process 1, :type :invoke, :f :cas, :value [y [1 2]]}\n\
                {:process 1, :type :fail, :f :cas, :value [y [1 2]]}\n\
                {:process 1, :type :invoke, :f :put, :key \"x\", :value \"3\"}\n";
    assert_eq!([0, 1].map(|key| import(text).unwrap().key(key)), ["x", "y"]);
    assert_eq!(operations(text).iter().map(|it| it.key).collect::<Vec<_>>(), [0, 1, 0]);
}

#[test]
fn strings_grow() {
    let text = |read: &str| {
        ["a b", "c"]
            .map(|part| {
                format!(
                    "{{:process 0, :type :invoke, :f :append, :key \"k\", :value \"{part}\"}}\n\
                 {{:process 0, :type :ok, :f :append, :key \"k\", :value \"{part}\"}}\n"
                )
            })
            .concat()
            + "{:process 1, :type :invoke, :f :get, :key \"k\", :value nil}\n"
            + &format!("{{:process 1, :type :ok, :f :get, :key \"k\", :value \"{read}\"}}\n")
    };
    assert!(holds(&text("a bc")));
    assert!(!holds(&text("a b")) && !holds(&text("ca b")) && !holds(&text("")));
}

#[test]
fn bad_histories_are_refused_with_their_line() {
    let begun = "{:process 1, :type :invoke, :f :read, :time 9}\n";
    for (text, said) in [
        ("", "line 1: the file is empty"),
        (&format!("[{begun}"), "line 1: unexpected end of file in the item that starts here"),
        (&format!("{begun}{{:process 1, :type :ok, :f :re"), "line 2: unexpected end of file"),
        ("0\t:invoke\t:write\t1", "line 1: unexpected end of file"),
        ("0\t:invoke\t:write\n", "line 1: found `0\t:invoke\t:write`; allowed: CLIENT :TYPE"),
        ("x :invoke :write 1\n", "line 1: found `x`; allowed: the number of a client"),
        ("0 :began :write 1\n", "line 1: found `:began`; allowed: :invoke, :ok, :fail or :info"),
        ("0 :invoke :transfer 1\n", "line 1: found `:transfer`; allowed: :read, :write"),
        ("0 :invoke :cas 7\n", "line 1: found `7`; allowed: [EXPECTED NEW]"),
        ("0 :ok :read 1\n", "line 1: client 0 ends an operation that it has not begun"),
        (&format!("{begun}\n{begun}"), "line 3: client 1 begins an operation, but that of line 1"),
        (
            &format!("{begun}{{:process 1, :type :ok, :f :read, :value 1, :time 8}}"),
            "line 2: the operation ends at 8, before it begins at 9, on line 1",
        ),
        (
            &format!("{begun}{{:process 1, :type :ok, :f :cas}}"),
            "line 2: found `:cas`; allowed: :read",
        ),
        ("{:process 1, :type :ok, :f}", "line 1: `:f` has no value"),
        ("{:process 1, :type :ok}", "line 1: the operation has no :f"),
        ("0 :invoke :write 1\n0 :ok :write \"1\"\n", "line 2: found `\"1\"`; allowed: 1, as it"),
        (
            &format!(
                "{begun}{{:process 1, :type :ok, :f :read, :time 9}}
                 {{:process 2, :type :invoke, :f :read, :time 1}}
                 {{:process 2, :type :ok, :f :read, :time 2}}"
            ),
            "line 4: the operation ends at 2, before that of line 1 begins at 9",
        ),
        ("[1 2]", "line 1: found `1`; allowed: a map such as"),
        (&"[".repeat(99), "line 1: collections are nested more than 64 deep"),
    ] {
        let error = import(text).unwrap_err().to_string();
        assert!(error.starts_with(said), "{text}: {error}");
    }
}

const TABLE: &str = "client,key,operation,value,invoked_us,ended_us,outcome\n\
                     before,17,write,1,0,0,done\n\
                     3,17,read,1,1200,1630,done\n\
                     3,17,sibling,40,1200,1630,done\n\
                     3,17,update,42,1631,2310,unknown\n\
                     5,9,delete,0,1700,1800,not_done\n\
                     5,8,increment,2,1800,1900,done\n\
                     end,17,read,42,9000000,9000410,done\n";

#[test]
fn a_table_says_what_was_written_into_it() {
    let read = operations(TABLE);
    let clients: Vec<u32> = read.iter().map(|it| it.client).collect();
    assert_eq!(clients, [LOADER, 3, 3, 3, 5, 5, LAST_READER]);
    assert_eq!((read[3].action, read[3].is_update), (Action::Write(Value(42)), true));
    assert_eq!((read[4].action, read[4].outcome), (Action::Delete, Outcome::NotDone));
    let mut written = format!("{}\n", table::HEADER);
    read.iter().for_each(|operation| table::append(&mut written, operation));
    assert_eq!(written, TABLE);
    let imported = import(TABLE).unwrap();
    let names = [imported.key(17), imported.value(Value(42)), imported.time(1_631)];
    assert_eq!(names, ["17", "#42", "1.631 ms"]);
    assert_eq!(imported.value(Value::LOADED), "the loaded value");
}

#[test]
fn a_bad_table_is_refused_with_its_line_and_column() {
    let with = |line: &str| format!("{}\n3,17,read,1,1200,1630,done\n{line}", table::HEADER);
    for (text, said) in [
        ("client,key\n".to_string(), "line 1: found `client,key`; allowed: client,key,operation"),
        (with("3,17,read,1,1700,17"), "line 3: unexpected end of file in the item"),
        (with("3,17,read,1,1700\n"), "line 3: found `3,17,read,1,1700`; allowed: client,key"),
        (with("3,17,read,1,1,2,done,4\n"), "line 3: found `3,17,read,1,1,2,done,4`; allowed"),
        (with("x,17,read,1,1,2,done\n"), "line 3: client: found `x`; allowed: the number of"),
        (with("3,,read,1,1,2,done\n"), "line 3: key: found ``; allowed: a number"),
        (with("3,17,cas,1,1,2,done\n"), "line 3: operation: found `cas`; allowed: read, sib"),
        (with("3,17,increment,x,1,2,done\n"), "line 3: value: found `x`; allowed: a whole"),
        (with("3,17,read,1,3,2,done\n"), "line 3: ended_us: found `2`; allowed: from invoked"),
        (with("3,17,read,1,1,2,no\n"), "line 3: outcome: found `no`; allowed: done, not_done"),
        (with("3,17,sibling,1,1,2,done\n"), "line 3: found `sibling`; allowed: directly behind"),
    ] {
        let error = import(&text).unwrap_err().to_string();
        assert!(error.starts_with(said), "{text}: {error}");
    }
}

#[test]
fn a_read_may_name_its_key_only_with_its_result() {
    let history = |asked: &str, read: &str| {
        let events = [(":invoke", ":write", "[1 2]"), (":ok", ":write", "[1 2]")].into_iter();
        let events = events.chain([(":invoke", ":read", asked), (":ok", ":read", read)]);
        let line =
            |(kind, f, value)| format!("{{:process 0 :type {kind} :f {f} :value {value}}}\n");
        events.map(line).collect::<String>()
    };
    assert!(holds(&history("nil", "[1 2]")));
    assert!(!holds(&history("nil", "[1 nil]")));
    assert!(import(&history("[3 nil]", "[1 2]")).unwrap_err().problem.contains("the key 3"));
}

#[test]
fn a_missing_key_and_a_value_that_changes_are_refused() {
    let history = |f: &str, begun: &str, ended: &str| {
        let events = [(":invoke", ":write", "[1 5]"), (":ok", ":write", "[1 5]")].into_iter();
        let line =
            |(kind, f, value)| format!("{{:process 0 :type {kind} :f {f} :value {value}}}\n");
        events.chain([(":invoke", f, begun), (":ok", f, ended)]).map(line).collect::<String>()
    };
    let said = |text: String| import(&text).unwrap_err().to_string();
    assert!(holds(&history(":delete", "[1 nil]", "[1 nil]")));
    assert!(said(history(":delete", "1", "1")).starts_with("line 3: the operation has no key"));
    assert!(said(history(":write", "[1 3]", "[1 4]")).starts_with("line 4: found `4`"));
}

#[test]
fn a_stale_read_during_the_load_is_no_lost_write() {
    let lost = |operations: &[(&str, &str)]| {
        let lines = |(f, value): &(&str, &str)| {
            [":invoke", ":ok"]
                .map(|kind| format!("{{:process 0 :type {kind} :f {f} :value {value}}}\n"))
        };
        let text: String = operations.iter().flat_map(lines).collect();
        let history = crate::History::new(import(&text).unwrap().operations).unwrap();
        let durability = crate::CHECKS.iter().find(|it| it.name == "durability").unwrap();
        durability.judge(&history, &Default::default()).broken
    };
    let [first, read, second] = [(":write", "[1 5]"), (":read", "[1 nil]"), (":write", "[2 6]")];
    assert_eq!([lost(&[first, read, second]), lost(&[first, second, read])], [0, 1]);
}

#[test]
fn a_compare_and_set_with_a_flat_key_is_told_its_form() {
    let history = |swap: &str| {
        let call = |(f, value): (&str, &str)| {
            ["invoke", "ok"]
                .map(|it| format!("{{:process 0 :type :{it} :f :{f} :value {value}}}\n"))
        };
        [("write", "[:a 1]"), ("cas", swap)].map(call).concat().concat()
    };
    let refused = import(&history("[:a 1 2]")).err().unwrap().to_string();
    assert!(refused.contains("[KEY [OLD NEW]]"), "{refused}");
    assert!(holds(&history("[:a [1 2]]")));
}
