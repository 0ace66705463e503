//! YCSB's `fieldlengthhistogram` file: `BlockSize N`, then a bucket and its count on each line.

use crate::error::WorkloadError;
use crate::size::Size;

/// As in YCSB's `HistogramGenerator`, bucket i has i + 1 blocks, except that the last has i.
pub fn parse(text: &str, origin: &str) -> Result<Size, WorkloadError> {
    let (mut block, mut buckets) = (None, Vec::<(u32, u64)>::new());
    for (number, line) in (1..).zip(text.lines()).filter(|(_, line)| !super::is_comment(line)) {
        let refused = |allowed: &str| {
            let line = quorate_schema::text::excerpt(line);
            WorkloadError::at(origin, Some(number), format!("found `{line}`; allowed: {allowed}"))
        };
        let words = line.split([' ', '\t', ',', ';', '"']).filter(|word| !word.is_empty());
        match (block, &words.collect::<Vec<_>>()[..]) {
            (_, []) => {}
            (None, [name, size]) if name.eq_ignore_ascii_case("BlockSize") => {
                let size = size.parse::<u32>().ok().filter(|size| *size > 0);
                block = Some(size.ok_or_else(|| refused("a block size of at least 1 byte"))?);
            }
            (None, _) => return Err(refused("`BlockSize` and a number of bytes")),
            (Some(_), [bucket, count]) => {
                let pair = bucket.parse().ok().zip(count.parse().ok());
                buckets.push(pair.ok_or_else(|| refused("two whole numbers"))?);
            }
            (Some(_), _) => return Err(refused("a bucket and its count")),
        }
    }
    let Some((block, last)) = block.zip(buckets.iter().map(|it| it.0).max()) else {
        return Err(WorkloadError::at(origin, None, "the histogram has no buckets"));
    };
    let size = |bucket: u32| bucket.saturating_add(1).min(last).max(1).saturating_mul(block);
    let filled = buckets.into_iter().filter(|(_, count)| *count > 0);
    Ok(Size::Histogram(filled.map(|(bucket, count)| (size(bucket), count as f64)).collect()))
}
