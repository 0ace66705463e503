#![allow(clippy::unwrap_used)]
use crate::{Workload, WorkloadError};
use rand::seq::{IndexedRandom, SliceRandom};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::SplitMix64;
use std::collections::BTreeSet;
use std::io::Write;

/// The preloaded records as `key size`, and the requests as `ms kind key size ttl_ms`.
fn replay(bytes: impl AsRef<[u8]>, settings: &str) -> Result<[Vec<String>; 2], WorkloadError> {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("t"), bytes).unwrap();
    let yaml = format!("trace: {{file: t, {settings}}}");
    std::fs::write(folder.path().join("w.yaml"), yaml).unwrap();
    let workload = Workload::load_from(folder.path(), "w.yaml")?;
    let trace = workload.trace.as_ref().unwrap();
    trace.speed.map(|_| trace.duration_s()).transpose()?;
    let key = |number| String::from_utf8_lossy(&workload.record(1, number).0).into_owned();
    let loaded = (0..workload.record_count)
        .map(|number| format!("{} {}", key(number), workload.record(1, number).1.len()));
    let requests = trace.replay()?.map(Result::unwrap).map(|it| {
        let (ms, ttl_ms) = (it.at_ns.unwrap_or(0) / 1_000_000, it.ttl_ms.unwrap_or(0));
        format!("{ms} {} {} {} {ttl_ms}", it.kind.name(), key(it.number), it.value_size)
    });
    Ok([loaded.collect(), requests.collect()])
}

#[test]
fn twitter_rows_are_spread_over_their_second_and_only_hits_are_preloaded() {
    let text = "7,a,1,30,4,set,60\n7,a,1,30,4,get,0\n8,b,1,0,4,get,0\n7,c,d,3,9,4,gets,0\n\
                9,a,1,0,4,delete,0";
    let [loaded, requests] = replay(text, "speed: 2").unwrap();
    assert_eq!(loaded, ["c,d 9"]);
    let expected = [
        "0 update a 30 30000",
        "250 read a 30 0",
        "500 read b 100 0",
        "750 read c,d 9 0",
        "1000 delete a 100 0",
    ];
    assert_eq!(requests, expected);
    let [_, first] = replay(text, "limit: 1, ttl: false, min_value_size: 40").unwrap();
    assert_eq!(first, ["0 update a 40 0"]);
}

#[test]
fn meta_rows_repeat_and_their_keys_have_the_recorded_size() {
    let old = "1,GET,7,2,4\n10,SET,8,1,4\n";
    let new = "op_time,key,key_size,op,op_count,size,cache_hits,ttl,usecase,sub_usecase\n\
               5,1,4,GET_LEASE,2,7,2,0,3,3\n5,10,4,SET_LEASE,1,8,0,0,3,3\n";
    let with_header = format!("key,op,size,op_count,key_size\n{old}");
    for (text, settings) in [(old, "format: meta"), (&with_header, ""), (new, "")] {
        let [loaded, requests] = replay(text, settings).unwrap();
        assert_eq!(loaded, ["1~~~ 7"]);
        assert_eq!(requests, ["0 read 1~~~ 7 0", "0 read 1~~~ 7 0", "0 update 10~~ 8 0"]);
    }
}

#[test]
fn an_access_log_is_read_and_its_disorder_is_reported() {
    let folder = tempfile::tempdir().unwrap();
    let text = "time,method,key,ttl\n9,POST,a,-1\n5,HEAD,a,\n1,PATCH,a,-1";
    std::fs::write(folder.path().join("t.csv"), text).unwrap();
    let workload = Workload::load_from(folder.path(), "t.csv").unwrap();
    assert_eq!(workload.ttl_s, None);
    assert!(workload.to_string().contains("2 rows are out of time order"), "{workload}");
}

#[test]
fn times_come_in_several_units() {
    for (name, [first, second], settings) in [
        ("time", ["3", "4,5"], ""),
        ("Time (ms)", ["0", "1500"], ""),
        ("ts", ["1700000000000", "1700000001500"], ""),
        ("when", ["0", "1500000"], "columns: {time: when}, time_unit: us"),
        ("Sent (ms)", ["0", "1500"], "columns: {time: Sent (ms)}"),
        ("time", ["20250131093059", "20250131093100.5"], ""),
        ("time", ["133800000000000000", "133800000015001600"], "time_unit: 100ns"),
        ("time", ["45720.5", "45720.50001737"], "time_unit: days"),
        ("time_millis", ["0", "1500"], ""),
        ("time", ["500ms", "2 s"], ""),
        ("time", ["9:59:59", "10:00:00.5"], ""),
        ("DateTime", ["2025-01-31 09:30", "2025-01-31 09:30:01,500"], ""),
        ("time", ["2025-01-31 09:30:00 UTC", "2025-01-31 10:30:01.5+01"], ""),
        ("time", ["2025/01/31 09:30:00", "2025-01-31T04:00:01.5-0530"], ""),
        ("time", ["[31/Jan/2025:10:30:00 +0100]", "31.01.2025 09:30:01,5"], ""),
        ("time", ["Fri, 31 Jan 2025 09:30:00 GMT", "20250131T093001.5Z"], ""),
        ("timestamp", ["2025-01-31 23:59:59", "2025-02-01T01:00:00.5+01:00"], ""),
    ] {
        let text = format!("{name};op;key\n{first};get;a\n{second};get;a");
        let [_, requests] = replay(text, &format!("speed: 1, {settings}")).unwrap();
        assert_eq!(requests[1], "1500 read a 100 0", "{name}");
    }
}

#[test]
fn errors_name_the_line_and_the_cause() {
    for (text, settings, expected) in [
        ("", "", "the trace is empty"),
        ("key,op\n", "", "the trace is empty"),
        ("\nname,verb\na,get", "", "line 2: found `name,verb`; allowed: a header"),
        ("Title\r\nkey,op\r\n\r\na,get\r\nb,fetch", "", "line 5: op: found `fetch`; allowed: get"),
        ("key,op,size\n\n\na,set,1.000\n", "", "line 4: value_size: found `1.000`"),
        ("key,op,size\na,set,1,000\n", "", "line 2: found 4 fields; allowed: 3"),
        ("op,key\nget,\"a\nget,b\n", "", "line 2: found a quote that is not closed"),
        ("key,op\n# a,\"b\nc,get\nd\",get\ne,get", "", "line 2: found a quote"),
        ("key,op\na,get\n#b,get", "", "line 3: found `#b`, which may be a request or a comment"),
        ("key\na\n#b", "", "line 3: found `#b`, which may be a request or a comment"),
        ("time,key\n45720,a\n45720.1,a", "", "line 3: time: found `45720.1`, which may be sec"),
        ("time,key\n133800000000000000,a", "", "line 2: time: found `133800000000000000`, which"),
        ("time,key\n638700000000000000,a", "", "is no Unix time, so its unit is unknown"),
        ("0,a,1,1,1,gte,0\n0,a,1,1,1,get,0", "", "line 1: op: found `gte`"),
        ("0,a,1,1,1,get,0\n0,a,1", "", "line 2: found 3 fields"),
        ("time,key,op\n#N/A,a,get", "", "line 2: time: found `#N/A`"),
        ("time,key\n01/02/2025 09:30:00,a", "", "line 2: time: found `01/02/2025"),
        ("key,action\na,GET\nb,PUT", "", "line 1: found operations in the column `action`"),
        ("name,kind\na,door\nb,key\nc,door", "", "line 1: found `name,kind`"),
        ("key,op\na,get", "operations: {x: raed}", "did you mean `read`?"),
        ("key,op,Key\n", "", "line 1: found the column `key` twice"),
        ("key,op\na,get", "columns: {ttl: life}", "line 1: the header lacks `life`"),
        ("key,op\na,get", "speed: 1", "found no times"),
        ("key,op\na,get", "speed: 0", "`trace.speed` is 0"),
        ("time,key,op\n99,a,get\n1,a,get", "speed: 1", "line 3: the time goes back"),
    ] {
        let error = replay(text, settings).unwrap_err().to_string();
        assert!(error.contains(expected), "{text:?}: {error}");
    }
}

#[test]
fn a_header_is_not_dropped_because_the_rows_look_like_twitters() {
    let text = "March\ntime,user,item,bytes,shard,method,status\n1,u1,3,900,3,PUT,201";
    let error = replay(text, "").unwrap_err().to_string();
    assert!(error.contains("line 2: found `time,") && error.contains("trace.columns"), "{error}");
    assert_eq!(replay(text, "columns: {key: item}").unwrap()[1], ["0 update 3 900 0"]);
    assert_eq!(replay(text, "format: twitter").unwrap()[1], ["0 update u1~ 900 201000"]);
    assert_eq!(replay("March, 2025\n1,a,1,9,3,set,0", "").unwrap()[1], ["0 update a 9 0"]);
    assert_eq!(replay("a,b,key,size,c,d,e\n1,2,3,4,5,6,7", "").unwrap()[1], ["0 read 3 4 0"]);
}

#[test]
fn operations_may_be_short_mapped_or_absent() {
    for (text, settings, second) in [
        ("key,op\na,R\nb,W", "", "update"),
        ("key,op\na,0\nb,R", "operations: {0: read, r: delete}", "delete"),
        ("time;obj_id\n0;a\n1;b", "", "read"),
        ("Keys\r\nkey\r\na\r\n# more\r\nkey\r\nb", "comments: true", "read"),
        ("key,size\na,100\n#more\nb,100", "", "read"),
    ] {
        let expected = ["0 read a 100 0".to_string(), format!("0 {second} b 100 0")];
        assert_eq!(replay(text, settings).unwrap()[1], expected, "{text}");
    }
}

#[test]
fn a_hash_may_begin_a_key_and_what_was_assumed_is_said() {
    assert_eq!(replay("key\n#a", "comments: false").unwrap()[1], ["0 read #a 100 0"]);
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("t.csv"), "time,key\n# start\n1700000000000,a").unwrap();
    let said = Workload::load_from(folder.path(), "t.csv").unwrap().to_string();
    assert!(said.contains("read as milliseconds; 1 comments"), "{said}");
}

#[test]
fn a_row_without_an_end_and_invalid_bytes_are_refused_at_their_line() {
    let rows = |count| format!("key,op\n{}", "a,get\n".repeat(count)).into_bytes();
    for (parts, expected) in [
        ([rows(1), b"\"".to_vec(), rows(200_000)], "line 3: found a quote"),
        ([rows(1), vec![b'a'; 1 << 20], b",get\n".to_vec()], "line 3: found a row that is too"),
        ([rows(1), vec![0xe9], rows(1)], "line 3: cannot read the trace: found bytes that"),
        ([rows(20_000), vec![0xe9], rows(1)], "line 20002: cannot read further: found bytes"),
    ] {
        let error = replay(parts.concat(), "").unwrap_err().to_string();
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn any_spelling_of_an_instant_gives_its_time_and_damage_never_panics() {
    let random = &mut SplitMix64::seed_from_u64(1);
    for _ in 0..2_000 {
        let [day, hour, minute, second] = [28, 24, 60, 60].map(|it| random.random_range(1..it));
        let dates = ["1970-01-D ", "1970-01-DT", "1970/01/D ", "D.01.1970 ", "D/Jan/1970:"];
        let date = dates.choose(random).unwrap().replace('D', &format!("{day:02}"));
        let zones =
            [("", 0), ("Z", 0), (" UTC", 0), ("+02", 120), (" -0330", -210), ("+05:45", 345)];
        let (zone, ahead) = *zones.choose(random).unwrap();
        let mut text = format!("{date}{hour:02}:{minute:02}:{second:02}.25{zone}");
        let expected = (((day - 1) * 24 + hour) * 60 + minute - ahead) * 60 + second;
        assert_eq!(super::times::seconds(&text), Some(f64::from(expected) + 0.25), "{text}");
        text.insert(random.random_range(0..text.len()), random.random_range(' '..'ÿ'));
        assert!(super::times::seconds(&text).is_none_or(f64::is_finite), "{text}");
    }
}

fn compress(bytes: &[u8], is_gzip: bool) -> Vec<u8> {
    if !is_gzip {
        return zstd::encode_all(bytes, 1).unwrap();
    }
    let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    encoder.write_all(bytes).unwrap();
    encoder.finish().unwrap()
}

#[test]
fn a_truncated_archive_is_an_error() {
    let rows: String = (0..30_000).map(|it| format!("0,k{it},1,1,1,get,0\n")).collect();
    for is_gzip in [false, true] {
        let packed = compress(rows.as_bytes(), is_gzip);
        let error = replay(&packed[..packed.len() - 20], "").unwrap_err().to_string();
        assert!(error.contains("cannot read"), "{error}");
    }
}

#[test]
fn a_file_without_an_extension_is_recognised_and_a_change_is_noticed() {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("cluster1"), "0,a,1,1,1,set,0").unwrap();
    let workload = Workload::load_from(folder.path(), "cluster1").unwrap();
    let written = serde_yaml::to_string(&workload).unwrap();
    assert_eq!(Workload::from_yaml(&written).unwrap(), workload);
    assert!(Workload::from_yaml(&format!("{written}field_count: 1")).is_err());
    std::fs::write(folder.path().join("cluster1"), "0,b,1,1,1,set,0").unwrap();
    let error = workload.trace.unwrap().replay().unwrap().next().unwrap().unwrap_err();
    assert!(error.to_string().contains("has changed"), "{error}");
}

/// The table as some program might save it.
fn save(table: &[[String; 3]], random: &mut SplitMix64) -> Vec<u8> {
    let mut order = [0, 1, 2];
    order.shuffle(random);
    let mut pick = |all: &[&'static str]| *all.choose(random).unwrap();
    let (separator, end) = (pick(&[",", ";", "\t", "|", " ", "   "]), pick(&["\n", "\r\n", "\r"]));
    let mut lines = vec![pick(&["", "Requests by key, \"March", "sep=;"]).to_string()];
    for row in table {
        let around = pick(&["", "\"", " "]);
        let needs_quotes = separator.starts_with(' ') && row.iter().any(|it| it.contains(' '));
        let around = if needs_quotes { "\"" } else { around };
        lines.push(order.map(|at| format!("{around}{}{around}", row[at])).join(separator));
        lines.push(pick(&["", separator, "# comment"]).to_string());
    }
    let text = lines.join(end);
    let bytes: Vec<u8> = match random.random_range(0..3) {
        0 => text.into(),
        1 => format!("\u{feff}{text}").into(),
        _ => format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect(),
    };
    match random.random_range(0..3) {
        0 => bytes,
        way => bytes.chunks(200).flat_map(|part| compress(part, way == 1)).collect(),
    }
}

#[test]
fn any_spelling_of_a_trace_gives_its_requests_and_damage_never_panics() {
    for seed in 0..200 {
        let random = &mut SplitMix64::seed_from_u64(seed);
        let header = [["op", "key", "size"], ["Operation", "KEY", "Value Size"]];
        let mut table = vec![header.choose(random).unwrap().map(String::from)];
        let (mut loaded, mut requests, mut seen) = (Vec::new(), Vec::new(), BTreeSet::new());
        for _ in 0..random.random_range(1..20) {
            let words = [("GET", "read"), ("put", "update"), ("Del", "delete")];
            let (word, kind) = *words.choose(random).unwrap();
            let key = format!("Ké{}", random.random_range(0..8));
            let size = random.random_range(1..99);
            if seen.insert(key.clone()) && kind == "read" {
                loaded.push(format!("{key} {size}"));
            }
            requests.push(format!("0 {kind} {key} {size} 0"));
            table.push([word.to_string(), key, size.to_string()]);
        }
        let mut bytes = save(&table, random);
        assert_eq!(replay(&bytes, "").unwrap(), [loaded, requests], "seed {seed}");
        let at = random.random_range(0..bytes.len());
        bytes[at] = random.random();
        assert!(matches!(replay(&bytes, ""), Ok(_) | Err(WorkloadError::Malformed { .. })));
    }
}
