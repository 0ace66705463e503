//! Members move to other addresses.

use super::*;

#[test]
fn a_grown_cluster_moves_only_with_all_its_addresses() {
    let (mut old, mut new) = (three_and_one(), Cluster::prepare(4, QUICK));
    old.start_all();
    (1..=4).for_each(|node| wait_for_members(&old, node, &[1, 2, 3, 4]));
    write_all(&old, 1, "kept");
    (1..=4).for_each(|node| old.kill(node));

    // With the addresses of only some, it would call the others at their old ones.
    let (was, is) = (old.grpc(1).to_string(), new.grpc(1).to_string());
    change_file(&old, 1, |file| file.replace(&was, &is));
    old.spawn(1);
    common::until("n1 refuses", || old.child(1).try_wait().unwrap().is_some());
    assert!(old.log(1).contains("name all of n1, n2, n3, n4"), "{}", old.log(1));

    (1..=4).for_each(|node| fs::rename(old.data_path(node), new.data_path(node)).unwrap());
    new.start_all();
    assert_all(&new, 4, "kept");
}
