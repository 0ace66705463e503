//! Bounds what an error or a log line repeats of a request.

/// A message may quote what a client has sent. Its ends say what is wrong and what is allowed.
pub fn shortened(message: String) -> String {
    const END_BYTES: usize = 512;
    if message.len() <= 2 * END_BYTES {
        return message;
    }
    let cuts = [END_BYTES, message.len() - END_BYTES].map(|at| message.floor_char_boundary(at));
    format!("{}…{}", &message[..cuts[0]], &message[cuts[1]..])
}
