//! An extended type must behave like one struct that has all the fields.

#![allow(clippy::unwrap_used)]
use super::*;
use crate::yaml::Malformed;
use crate::{check, fields};
use serde_json::json;

macro_rules! settings {
    ($($(#[$rule:meta])* $name:ident { $($fields:tt)* })*) => {$(
        #[derive(Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
        #[serde(default)]
        $(#[$rule])*
        struct $name { $($fields)* }
    )*};
}

settings! {
    #[serde(deny_unknown_fields)]
    Base { id: u8, rack: String, timing: Timing }
    #[serde(deny_unknown_fields)]
    Timing { old_ms: u32 }

    Extras { timing: TimingExtras, title: String }
    TimingExtras {
        /// A new delay.
        #[schemars(range(max = 9))]
        new_ms: u32
    }

    #[serde(deny_unknown_fields)]
    Whole { id: u8, rack: String, timing: WholeTiming, title: String }
    #[serde(deny_unknown_fields)]
    WholeTiming { old_ms: u32, #[schemars(range(max = 9))] new_ms: u32 }
}

type Both = Extended<Base, Extras>;

/// Every order of the fields, with each of them absent, wrong, misspelt or repeated in turn.
fn documents() -> Vec<String> {
    let fields = ["id: 1", "title: 007", "old_ms: 2", "new_ms: 3"];
    let mut all = ["", "timing:", "timing: 3", "[]", "1: 2", "id: &a 4\ntiming: {new_ms: *a}"]
        .map(String::from)
        .to_vec();
    all.extend(["1e999", ".inf", "no", "0x1f"].map(|it| format!("rack: {it}")));
    for (at, field) in fields.into_iter().enumerate() {
        let name = field.split(':').next().unwrap();
        let twice = format!("{field}\n{}{field}", if at < 2 { "" } else { "  " });
        let values = ["10", "-1", "x", "[1]", "{a: 1}", ""].map(|it| format!("{name}: {it}"));
        for changed in values.into_iter().chain([String::new(), format!("x{field}"), twice]) {
            let mut lines = fields;
            lines[at] = &changed;
            let [id, title, old, new] = lines;
            all.push(format!("{id}\ntiming:\n  {old}\n  {new}\n{title}\n"));
            all.push(format!("\u{feff}{title}\r\ntiming:\r\n  {new}\r\n  {old}\r\n{id}"));
        }
    }
    all
}

#[test]
fn values_errors_and_positions_are_those_of_one_struct() {
    for text in documents() {
        let explain = |error| Malformed::new(&text, &error);
        let expected = yaml::read::<Whole>(&text).map(|it| (check(&it), it));
        let found =
            Both::from_yaml(&text).map(|it| (check(&it), Whole::deserialize(json!(it)).unwrap()));
        assert_eq!(found.map_err(explain), expected.map_err(explain), "{text}");
    }
}

#[test]
fn the_schema_describes_an_extra_setting_in_its_block() {
    let timing = fields(&of::<Both>().as_value()["properties"]["timing"]);
    let new = &timing[1];
    assert_eq!((new.name, &*new.about, &*new.allowed), ("new_ms", "A new delay.", "0 to 9"));
    assert_eq!(new.default, Some(&json!(0)));
}

#[test]
fn the_released_type_takes_only_what_it_can_hold() {
    let plain = Both::from_yaml("{id: 1, timing: {new_ms: 0}}").unwrap();
    assert_eq!(json!(plain), json!(plain.base));
    assert_eq!(plain.into_base("load_all").unwrap().id, 1);
    let refused =
        Both::from_yaml("timing: {new_ms: 1}").unwrap().into_base("load_all").unwrap_err();
    assert_eq!(refused.field, "timing.new_ms");
    assert!(refused.allowed.contains("`load_all`"));
}
