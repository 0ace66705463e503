//! Work on several threads, whose panics reach the caller.

/// Runs `work` for all items at once, so that many hosts cost one round trip. The first item runs
/// on the calling thread.
pub fn at_once<I: Send, T: Send, All: FromIterator<T>>(
    items: impl IntoIterator<Item = I>,
    work: impl Fn(I) -> T + Sync,
) -> All {
    let (mut items, work) = (items.into_iter(), &work);
    let first = items.next();
    std::thread::scope(|scope| {
        let others = Vec::from_iter(items.map(|it| scope.spawn(move || work(it))));
        first.map(work).into_iter().chain(others.into_iter().map(joined)).collect()
    })
}

pub fn joined<T>(thread: std::thread::ScopedJoinHandle<'_, T>) -> T {
    thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
}
