//! Seeded properties: every spelling of a history reads the same, and damage never panics.

use super::*;
use crate::import::source::Source;
use crate::import::{ENTRIES_MAX, Error, Imported, KEPT_BYTES, parse, within_limits};
use rand::seq::SliceRandom;
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus as Random;
use serde_json::json;
use std::io::{self, Read};

fn pick<'a>(random: &mut Random, choices: &[&'a str]) -> &'a str {
    choices[random.random_range(0..choices.len())]
}

fn saved(random: &mut Random, text: &str) -> String {
    let text = text.replace('\n', pick(random, &["\n", "\r\n", "\r", "\n\n", "\n \n"]));
    format!("{}{text}", pick(random, &["", "\u{feff}"]))
}

fn spreadsheet(random: &mut Random) -> String {
    let (separator, quote) =
        (pick(random, &[",", ";", "\t", "|", ", "]), pick(random, &["", "\""]));
    let mut order: Vec<usize> = (0..9).collect();
    order.shuffle(random);
    let mut text = pick(random, &["", "sep=;\n", "# client, key and \"more\n"]).to_string();
    for line in TABLE.lines() {
        let line =
            if random.random() { line.to_uppercase().replace('_', " ") } else { line.into() };
        let cells: Vec<&str> = line.split(',').chain(["note", ""]).collect();
        let cells = order.iter().map(|it| format!("{quote}{}{quote}", cells[*it]));
        text += &format!("\n{}", Vec::from_iter(cells).join(separator));
    }
    text += pick(random, &["", "\n", &format!("\n{}\n", separator.repeat(8))]);
    saved(random, &text)
}

/// One random history in each of Jepsen's formats.
fn jepsen(random: &mut Random) -> [String; 7] {
    let mut texts: [String; 7] = Default::default();
    let mut open = [None; 3];
    for _ in 0..20 {
        let process = random.random_range(0..open.len());
        let (kind, (f, key, value)) = match open[process].take() {
            Some(call) => (pick(random, &["ok", "ok", "fail", "info"]), call),
            None => {
                let value = pick(random, &["1", "\"1\"", "nil", "[1, 2]", "\"a: \\\"]\""]);
                let call = (pick(random, &["read", "write"]), random.random_range(0..3), value);
                ("invoke", *open[process].insert(call))
            }
        };
        let error = if kind == "info" { "\tno \"reply\n\tat jepsen.util$timeout (" } else { "" };
        let line = format!("{process}\t:{kind}\t:{f}\t[{key} {value}]{error}");
        let as_json: serde_json::Value = serde_json::from_str(value).unwrap_or_default();
        let object = json!({"process": process, "type": kind, "f": f, "value": [key, as_json]});
        let prefix = "2026-01-31 23:59:59,000{GMT}\tINFO\t[jepsen worker 1]";
        let events = [
            format!("{object:#},"),
            object.to_string(),
            format!("{{:process {process} :type :{kind} :f :{f} :key {key} :value {value}}}"),
            format!("{{:process {process} :type :{kind} :f :txn :value [[:{f} {key} {value}]]}}"),
            format!("{prefix} jepsen.util: Waiting for n1\n{prefix} jepsen.print: {line}"),
            json!({"logger_name": "jepsen.print", "message": line}).to_string(),
            line,
        ];
        texts.iter_mut().zip(events).for_each(|(text, event)| *text += &(event + "\n"));
    }
    texts[0] = format!("[{}]", texts[0].trim_end_matches([',', '\n']));
    texts.map(|text| saved(random, &text))
}

#[test]
fn every_spelling_gives_the_same_operations() {
    for seed in 0..200 {
        let random = &mut Random::seed_from_u64(seed);
        let read = |text: &str| import(text).map(|it| it.operations);
        let text = spreadsheet(random);
        assert_eq!(read(&text), Ok(operations(TABLE)), "seed {seed}: {text}");
        let texts = jepsen(random);
        let expected = operations(&texts[2]);
        assert!(expected.len() >= 10);
        for text in &texts {
            assert_eq!(read(text).as_ref(), Ok(&expected), "seed {seed}: {text}");
        }
    }
}

#[test]
fn damage_gives_a_valid_history_or_an_error_with_a_line() {
    let noise = ["", "\"", "[", "}", "#_", "#", "\\", "é", "\n", ",", ":", "9e+99", "\u{feff}"];
    for seed in 0..300 {
        let random = &mut Random::seed_from_u64(seed);
        for mut text in jepsen(random).into_iter().chain([spreadsheet(random)]) {
            let start = text.floor_char_boundary(random.random_range(0..text.len()));
            let end = text.floor_char_boundary(start + (1 << random.random_range(0..12)) - 1);
            text.replace_range(start..end, pick(random, &noise));
            let lines = 1..=text.split(['\n', '\r']).count();
            match import(&text) {
                Ok(imported) => assert!(History::new(imported.operations).is_ok(), "{text}"),
                Err(error) => assert!(lines.contains(&error.line), "{error}: {text}"),
            }
        }
    }
}

/// Gives a few bytes at a time, as a pipe may.
struct Trickle<R>(R);

impl<R: Read> Read for Trickle<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        (&mut self.0).take(7).read(buffer)
    }
}

fn in_parts(input: impl Read, item_bytes: usize) -> Result<Imported, Error> {
    parse(Source::new(&mut Text::new(Trickle(input)), item_bytes)?, false)
}

#[test]
fn a_history_that_is_read_in_parts_is_the_same() {
    for seed in 0..50 {
        let random = &mut Random::seed_from_u64(seed);
        let long_table = format!("{TABLE}{TABLE}{}", "1,\"a\nb\",put,é,1,2,ok\n".repeat(40));
        for text in jepsen(random).into_iter().chain([spreadsheet(random), long_table]) {
            let parts = in_parts(text.as_bytes(), random.random_range(200..300)).unwrap();
            let whole = import(&text).unwrap();
            assert_eq!((parts.operations, parts.lines), (whole.operations, whole.lines), "{text}");
        }
    }
}

#[test]
fn an_item_without_an_end_is_refused_at_its_start() {
    let event = "{:process 1 :type :invoke :f :read}\n";
    for (start, filler) in [
        (format!("{}\n1,\"", table::HEADER), b'\n'),
        (format!("{event}{{:value \""), b'\n'),
        (format!("{event}{{:value ["), b' '),
        (format!("{event}x"), b'x'),
        ("0 :invoke :read nil\n".to_string(), 0),
    ] {
        let error = in_parts(start.as_bytes().chain(io::repeat(filler)), 99).unwrap_err();
        assert!(error.line == 2 && error.problem.contains("at most 99 bytes"), "{start}: {error}");
    }
}

#[test]
fn the_limits_themselves_are_allowed() {
    assert_eq!(within_limits(1, ENTRIES_MAX, KEPT_BYTES), Ok(()));
    assert!(within_limits(1, ENTRIES_MAX + 1, 0).is_err());
    assert!(within_limits(1, 0, KEPT_BYTES + 1).is_err());
}

#[test]
fn only_a_long_table_is_refused_for_its_shape() {
    use crate::import::{ANY_SHAPE_MAX, LONG_PART_MAX, within_shape};
    assert_eq!(within_shape(1, ANY_SHAPE_MAX, ANY_SHAPE_MAX, 2 * ANY_SHAPE_MAX), Ok(()));
    assert_eq!(within_shape(1, ENTRIES_MAX, LONG_PART_MAX, LONG_PART_MAX), Ok(()));
    for (of_one_key, names, said) in [(1, 0, "rows of one key"), (0, 1, "no numbers")] {
        let found =
            within_shape(7, ANY_SHAPE_MAX + 1, LONG_PART_MAX + of_one_key, LONG_PART_MAX + names);
        assert!(found.is_err_and(|it| it.line == 7 && it.problem.contains(said)), "{said}");
    }
}
