#![allow(clippy::unwrap_used)]
use super::*;
use crate::{Kind, OperationStream};
use rand::seq::{IndexedRandom, SliceRandom};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::SplitMix64;

fn read(text: &str) -> Workload {
    Workload::from_yaml(text).unwrap()
}

#[test]
fn both_clients_name_the_core_workload() {
    for class in ["core", "site.ycsb.workloads.CoreWorkload"] {
        let found = read(&format!("workload={class}\nrequestdistribution=zipfian"));
        let named = Workload::named("b").unwrap();
        assert_eq!(Workload { name: named.name.clone(), client: None, ..found }, named);
    }
}

#[test]
fn properties_set_the_fields_of_the_same_meaning() {
    for (properties, yaml) in [
        ("readproportion=0.05", "proportions: {read: 0.5, update: 0.5}"),
        ("writeallfields=FALSE\nfieldcount=01", "field_count: 1"),
        ("scanlengthdistribution=Constant\nmaxscanlength=020", "scan_length: {min: 20, max: 20}"),
        ("scanproportion=0\nmaxscanlength=0", "{}"),
        (
            "hotspotdatafraction=.1\nrequestdistribution=hotspot",
            "request_distribution: {hotspot: {data_fraction: 0.1}}",
        ),
        (
            "requestdistribution=zipfian\nzipfianconstant=0.7",
            "request_distribution: {zipfian: {theta: 0.7}}",
        ),
        ("keyprefix=Größe\nkeylength=40", "{key_prefix: Größe, key_size: 40}"),
        ("operationcount=0\ntarget=0\nmaxexecutiontime=0", "{}"),
    ] {
        let client = Some(ClientSettings::default());
        assert_eq!(read(properties), Workload { client, ..read(yaml) });
    }
}

#[test]
fn an_insert_range_narrows_the_keys_and_inserts_follow_the_record_count() {
    let workload = read(
        "recordcount=900\ninsertstart=300\ninsertcount=10\ninsertorder=ordered\nzeropadding=5\n\
         insertproportion=1",
    );
    assert_eq!((workload.record_count, workload.record(1, 0).0), (10, "user00300".into()));
    let all = OperationStream::new(&workload, 10, 1, 0).take(100);
    let (inserts, others): (Vec<_>, Vec<_>) = all.partition(|it| it.kind == Kind::Insert);
    assert_eq!(inserts[0].key, "user01200");
    assert!(others.iter().all(|it| it.key.starts_with(b"user0030")));
    assert!((0..100).all(|it| read("zeropadding=20").record(1, it).0.len() == 24));
}

#[test]
fn clients_that_split_the_records_insert_different_keys() {
    let inserted = |phase: &str, (start, count): (u64, u64), rounds: u64| {
        let range = format!("recordcount=10\ninsertstart={start}\ninsertcount={count}");
        let workload = read(&format!("{range}\ninsertorder=ordered\nkeyprefix=\n{phase}"));
        let numbers = (workload.record_count..).take((rounds * count) as usize);
        let number = |it| str::from_utf8(&workload.key_names().name(it)).unwrap().parse().unwrap();
        Vec::<u64>::from_iter(numbers.map(number))
    };
    for (phase, rounds, expected) in [("dotransactions=false", 1, 0..10), ("", 3, 10..40)] {
        let mut all = [(0, 3), (3, 1), (4, 6)].map(|it| inserted(phase, it, rounds)).concat();
        all.sort_unstable();
        assert_eq!(all, Vec::from_iter(expected), "{phase}");
    }
}

#[test]
fn properties_without_effect_are_listed() {
    let workload = read("recordcount=5\nreadproportoin=1\nreadallfields=false\nredis.port=1");
    let expected = ["readallfields", "readproportoin (did you mean readproportion?)", "redis.port"];
    assert_eq!(workload.client.unwrap().ignored, expected);
}

#[test]
fn an_update_of_one_field_keeps_the_size_of_its_record() {
    let workload = read("writeallfields=false\nreadproportion=0");
    let update = OperationStream::new(&workload, 10, 1, 0).next().unwrap();
    assert_eq!(update.value.unwrap().len(), 1_000);
    assert!(workload.client.unwrap().ignored[0].starts_with("writeallfields"));
}

#[test]
fn a_key_length_holds_or_gets_a_note() {
    assert!(read("keylength=16").key_size_note().unwrap().contains("up to 23 bytes"));
    for (text, bytes) in [("keylength=16\ninsertorder=ordered", 16), ("keylength=23", 23)] {
        assert_eq!((read(text).key_size_note(), read(text).record(1, 7).0.len()), (None, bytes));
    }
}

#[test]
fn a_histogram_is_found_beside_its_workload() {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("hist.txt"), "BlockSize\t8\n0\t3\n1\t0\n2\t1\n3\t2").unwrap();
    std::fs::write(folder.path().join("w"), "fieldlengthdistribution=histogram").unwrap();
    let workload = Workload::load_from(folder.path(), "w").unwrap();
    assert_eq!(workload.field_size, Some(Size::Histogram(vec![(8, 3.0), (24, 1.0), (24, 2.0)])));
    assert_eq!((workload.least_bytes(), workload.record_bytes()), (80, 240));
    let error = histogram::parse("BlockSize 8\n\n0 x", "h").unwrap_err().to_string();
    assert_eq!(error, "h, line 3: found `0 x`; allowed: two whole numbers");
}

#[test]
fn errors_name_the_line_and_the_property() {
    for (text, expected) in [
        ("# a\n\nfieldcount=ten", "line 3: fieldcount: found `ten`; allowed: a whole number"),
        ("table=t\nfieldcount=0", "line 2: fieldcount: found 0; allowed: 1"),
        ("requestdistribution=zipfain", "line 1: requestdistribution: unknown distribution"),
        ("workload=site.ycsb.workloads.RestWorkload", "line 1: workload: found `site.ycsb"),
        ("recordcount=1\nreadproportion", "line 2: readproportion: found no value"),
        ("recordcount=9\ninsertstart=5\ninsertcount=5", "line 1: recordcount: found 9"),
        ("readproportion=0,5", "line 1: readproportion: found `0,5`"),
        ("readproportion=0\nupdateproportion=0", "all proportions are 0"),
        ("recordcount;5", "is empty"),
        ("", "is empty"),
        ("# only a comment\n---\n", "is empty"),
    ] {
        let error = Workload::from_yaml(text).unwrap_err().to_string();
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn any_spelling_of_a_file_gives_the_same_workload_and_damage_never_panics() {
    let folder = tempfile::tempdir().unwrap();
    let load = |bytes: &[u8]| {
        std::fs::write(folder.path().join("custom"), bytes).unwrap();
        Workload::load_from(folder.path(), "custom")
    };
    let mut lines = ["recordcount=70", "scanproportion=0.5", "insertorder=ordered", "target=9"];
    let clean = read(&lines.join("\n"));
    for seed in 0..200 {
        let random = &mut SplitMix64::seed_from_u64(seed);
        lines.shuffle(random);
        let mut text = String::new();
        for line in lines {
            let line = if random.random() { line.to_uppercase() } else { line.to_string() };
            text += ["", "  ", "\n", "# C:\\users\n", "! x=1\n"].choose(random).unwrap();
            text += &line.replace('=', ["=", " = ", ": ", "\t", "=\\\n "].choose(random).unwrap());
            text += ["\n", "\r\n", " \n", "\r"].choose(random).unwrap();
        }
        let mut bytes: Vec<u8> = match seed % 3 {
            0 => text.clone().into(),
            1 => format!("\u{feff}{text}").into(),
            _ => format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect(),
        };
        assert_eq!(load(&bytes).unwrap(), clean, "seed {seed}: {text:?}");
        let at = random.random_range(0..bytes.len());
        bytes[at] = random.random();
        match load(&bytes) {
            Ok(workload) => workload.validate().unwrap(),
            Err(error) => assert!(error.to_string().contains("custom"), "{error}"),
        }
    }
}
