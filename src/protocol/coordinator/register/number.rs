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

#[cfg(test)]
mod tests {
    use super::*;
    use rand::{RngExt, SeedableRng};
    use rand_xoshiro::Xoshiro256PlusPlus;

    fn sum(held: &str, by: &str) -> Result<String, Status> {
        add_float(Some(held.as_bytes()), by.as_bytes())
    }

    #[test]
    fn only_a_plain_increment_accepts_other_forms_of_an_integer() {
        for held in ["+0", "00", "-0"].map(|it| Some(it.as_bytes())) {
            assert_eq!(add(held, 1), Err(Status::NotANumber));
            assert_eq!(increment(held, 1), Ok("1".to_string()));
        }
        assert_eq!(add(Some(b"1"), i64::MAX), Err(Status::Overflow));
    }

    #[test]
    fn sums_are_those_of_a_long_double() {
        for (held, by, expected) in [
            ("0.1", "0.2", "0.3"),
            ("5.0e3", "+2E2", "5200"),
            ("1000", ".1", "1000.09999999999999998"),
            ("-1e-30", "0.", "0"),
        ] {
            assert_eq!(sum(held, by).as_deref(), Ok(expected));
        }
        for bad in ["", " 1", "1 ", "nan", "1e", "1e5000", "1e-5000", "1e99999999999999999999"] {
            assert_eq!(sum("1", bad), Err(Status::NotANumber), "{bad}");
        }
        assert_eq!(sum("1", "-inf"), Err(Status::Overflow));
        assert_eq!(sum("1e4932", "1e4932"), Err(Status::Overflow));
    }

    #[test]
    fn doubles_are_printed_as_by_the_standard_library() {
        let mut random = Xoshiro256PlusPlus::seed_from_u64(1);
        for _ in 0..500 {
            let number =
                f64::from(random.random::<i32>()) * 2f64.powi(random.random_range(-56..200));
            let expected = format!("{number:.17}");
            let expected = expected.trim_end_matches('0').trim_end_matches('.');
            assert_eq!(sum("0", &format!("{number:.60}")).as_deref(), Ok(expected));
        }
    }

    #[test]
    fn any_text_is_refused_or_cancels_its_negative() {
        let mut random = Xoshiro256PlusPlus::seed_from_u64(1);
        let parts = ["0", "1", "99999999999", "2147483647", "000", ".", "e", "e-", "E+", "x"];
        for round in 0..5_000 {
            let text =
                String::from_iter((0..round % 7).map(|_| parts[random.random_range(0..10usize)]));
            let result = sum(&text, &format!("-{text}"));
            assert!(matches!(result.as_deref(), Ok("0") | Err(Status::NotANumber)), "{text}");
        }
    }
}
