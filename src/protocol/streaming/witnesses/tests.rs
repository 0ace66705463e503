use super::*;

const PEER: NodeId = NodeId(2);
const DAY_US: u64 = 86_400_000_000;

type Disk = BTreeMap<Bytes, Bytes>;

fn on_day(day: u64) -> Now {
    Now { mono_us: 0, wall_us: (20_000 + day) * DAY_US }
}

fn start(disk: &Disk, day: u64) -> Witnesses {
    Witnesses::new(Some(Marks::read(|key| disk.get(key).cloned())), false, on_day(day))
}

/// Commits a record, and returns the mark that the node may tell afterwards.
fn commit(node: &mut Witnesses, disk: &mut Disk) -> u64 {
    let mut out = vec![Effect::note(storage::SYNCED, Bytes::new())];
    node.mark(on_day(0), 0, &mut out);
    node.seal();
    for effect in out {
        if let Effect::Save { key, record, .. } = effect {
            disk.insert(key, record);
        }
    }
    node.saved(true);
    node.durable
}

#[test]
fn a_lost_commit_is_found_also_after_further_runs_and_with_a_slow_clock() {
    let mut disk = Disk::new();
    let mut node = start(&disk, 5);
    let kept = commit(&mut node, &mut disk);
    let mut image = disk.clone();
    let lost = commit(&mut node, &mut disk);
    assert!(!start(&disk, 6).echoed(PEER, lost), "the disk itself");
    assert!(start(&image, 1).echoed(PEER, lost));
    let later = commit(&mut start(&image, 6), &mut image);
    let echoes = [0, 1_800_000_000, kept, lost, later];
    assert_eq!(
        echoes.map(|it| start(&image, 7).echoed(PEER, it)),
        [false, false, false, true, false]
    );
}

#[test]
fn a_disk_that_is_read_anew_has_lost_nothing() {
    let lost = commit(&mut start(&Disk::new(), 1), &mut Disk::new());
    let (mut disk, mut node) = (Disk::new(), start(&Disk::new(), 2));
    assert!(node.echoed(PEER, lost));
    node.start_over();
    commit(&mut node, &mut disk);
    assert!(!start(&disk, 3).echoed(PEER, lost));
}

#[test]
fn the_marks_keep_their_bytes() {
    let pinned = Disk::from([
        ("ngaps".into(), b"\0\0\x01\0\0\0\0\0\0\x06\x23\x9b\x5a\x2c\x00\x01"[..].into()),
        ("nlatest".into(), b"\0\x06\x23\x9b\x5a\x2c\x00\x01"[..].into()),
        ("npeers".into(), b"\0\0\0\0\0\0\0\x02\0\0\0\0\0\0\x01\x03"[..].into()),
        ("nsynced".into(), Bytes::new()),
    ]);
    let (mut disk, mut node) = (Disk::new(), start(&Disk::new(), 0));
    node.told(PEER, 259);
    let mark = commit(&mut node, &mut disk);
    assert_eq!(disk, pinned);
    let node = start(&pinned, 1);
    assert_eq!((node.durable, node.echo_for(PEER)), (mark, 259));
}

#[test]
fn without_fsyncs_only_the_first_commit_of_a_run_gets_a_mark() {
    let mut node = start(&Disk::new(), 1);
    let have_marks = [(); 2].map(|()| {
        let mut out = vec![Effect::note("record".into(), Bytes::new())];
        node.mark(on_day(1), 0, &mut out);
        node.seal();
        out.len() > 1
    });
    assert_eq!(have_marks, [true, false]);
}
