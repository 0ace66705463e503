//! Sums of numbers that are stored as text. A missing value counts as 0.

use quorate_api::Failure;
use quorate_api::atomic::Status;
use rustc_apfloat::ieee::X87DoubleExtended as Extended;
use rustc_apfloat::{Float, Round};

/// Enough for the largest number with all its digits.
const FLOAT_BYTES: usize = 5 << 10;
const PLACES: usize = 17;
const SCALE: u128 = 10u128.pow(PLACES as u32);

fn integer(held: Option<&[u8]>) -> Option<i64> {
    held.map_or(Ok("0"), std::str::from_utf8).ok()?.parse().ok()
}

/// Also accepts a plus sign and leading zeros.
pub fn increment(held: Option<&[u8]>, by: i64) -> Result<String, Failure> {
    let number = integer(held).ok_or("only a value that is a number can be incremented");
    let sum = number.and_then(|it| it.checked_add(by).ok_or("the number would overflow"));
    sum.map(|it| it.to_string()).map_err(|why| Failure::RejectedByResolver(why.to_string()))
}

/// Accepts only the shortest form of an integer, as Redis does.
pub fn add(held: Option<&[u8]>, by: i64) -> Result<String, Status> {
    let is_shortest = |number: &i64| held.is_none_or(|it| it == number.to_string().as_bytes());
    let number = integer(held).filter(is_shortest).ok_or(Status::NotANumber)?;
    Ok(number.checked_add(by).ok_or(Status::Overflow)?.to_string())
}

/// Computes in the `long double` of Redis on x86-64, whatever this machine is.
pub fn add_float(held: Option<&[u8]>, by: &[u8]) -> Result<String, Status> {
    let held = held.map_or(Some(Extended::ZERO), float);
    let (held, by) = held.zip(float(by)).ok_or(Status::NotANumber)?;
    let sum = (held + by).value;
    if sum.is_finite() { Ok(decimal(sum)) } else { Err(Status::Overflow) }
}

fn float(bytes: &[u8]) -> Option<Extended> {
    let text = std::str::from_utf8(bytes).ok().filter(|it| it.len() < FLOAT_BYTES)?;
    // The standard library has the stricter syntax.
    let rough: f64 = text.parse().ok()?;
    if !bytes.iter().any(u8::is_ascii_digit) {
        return rough.is_infinite().then_some(Extended::INFINITY);
    }
    let parsed = Extended::from_str_r(text, Round::NearestTiesToEven).ok()?;
    let has_vanished = parsed.value.is_zero() && parsed.status != rustc_apfloat::Status::OK;
    (parsed.value.is_finite() && !has_vanished).then_some(parsed.value)
}

/// Like `%.17Lf` in C, without trailing zeros.
fn decimal(number: Extended) -> String {
    let bits = number.to_bits();
    let exponent = ((bits >> 64) & 0x7fff) as i32 - 16_383 - 63;
    let mut scaled = u128::from(bits as u64) * SCALE;
    if exponent < 0 {
        // Rounds half to even.
        let shift = exponent.unsigned_abs().min(127);
        scaled = (scaled + (1 << (shift - 1)) - 1 + ((scaled >> shift) & 1)) >> shift;
    }
    // Digits to the base `SCALE`, lowest first. The first one is the fraction.
    let mut digits = vec![scaled % SCALE, scaled / SCALE % SCALE, scaled / SCALE / SCALE];
    for done in (0..exponent).step_by(48) {
        let mut carry = 0;
        for digit in &mut digits {
            let shifted = (*digit << (exponent - done).min(48)) + carry;
            (*digit, carry) = (shifted % SCALE, shifted / SCALE);
        }
        digits.push(carry);
    }
    let text = Vec::from_iter(digits.iter().rev().map(|it| format!("{it:0PLACES$}"))).concat();
    let (whole, fraction) = text.split_at(text.len() - PLACES);
    let (whole, fraction) = (whole.trim_start_matches('0'), fraction.trim_end_matches('0'));
    let sign = if number.is_negative() && scaled > 0 { "-" } else { "" };
    let point = if fraction.is_empty() { "" } else { "." };
    format!("{sign}{whole:0>1}{point}{fraction}")
}
