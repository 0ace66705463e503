//! When certificates and tokens expire.

use crate::Credentials;
use crate::credentials::certificates;
use rustls::pki_types::UnixTime;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::str::FromStr;
use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;
use yasna::tags::TAG_UTCTIME;
use yasna::{ASN1Result, BERReader, Tag};

/// A time in whole seconds. As text it is a date, which means its start in UTC, or RFC 3339.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Timestamp(i64);

impl Timestamp {
    pub fn now() -> Timestamp {
        Timestamp(UnixTime::now().as_secs() as i64)
    }

    /// From seconds since 1970.
    pub fn from_unix_s(seconds: i64) -> Timestamp {
        Timestamp(seconds)
    }

    pub fn unix_s(self) -> i64 {
        self.0
    }

    #[must_use]
    pub fn after_days(self, days: u16) -> Timestamp {
        Timestamp(self.0 + i64::from(days) * 86_400)
    }
}

impl fmt::Display for Timestamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let time = OffsetDateTime::from_unix_timestamp(self.0);
        let Ok(time) = time else { return write!(f, "{} s after 1970", self.0) };
        let (hour, minute, second) = time.to_hms();
        write!(f, "{}T{hour:02}:{minute:02}:{second:02}Z", time.date())
    }
}

impl FromStr for Timestamp {
    type Err = &'static str;

    /// The error does not quote the text, which may be a misplaced token.
    fn from_str(text: &str) -> Result<Timestamp, Self::Err> {
        let parse = |text: &str| OffsetDateTime::parse(text, &Rfc3339);
        let time = parse(text).or_else(|_| parse(&format!("{text}T00:00:00Z")));
        let time = time.ok().and_then(|it| it.checked_to_offset(time::UtcOffset::UTC));
        let time = time.filter(|it| it.year() >= 0).map(|it| Timestamp(it.unix_timestamp()));
        time.ok_or("not a time; allowed: a date such as 2030-01-31, or 2030-01-31T12:00:00Z")
    }
}

impl TryFrom<String> for Timestamp {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Timestamp, Self::Error> {
        text.parse()
    }
}

impl From<Timestamp> for String {
    fn from(time: Timestamp) -> String {
        time.to_string()
    }
}

/// The fields of a certificate that tell how long its chain lasts. The names are in DER.
struct Lifetime {
    issuer: Vec<u8>,
    subject: Vec<u8>,
    ends: Timestamp,
}

fn time(reader: BERReader) -> ASN1Result<Timestamp> {
    Ok(Timestamp(match reader.lookahead_tag()? {
        TAG_UTCTIME => reader.read_utctime()?.datetime().unix_timestamp(),
        _ => reader.read_generalized_time()?.datetime().unix_timestamp(),
    }))
}

/// RFC 5280, section 4.1.
fn lifetime(certificate: BERReader) -> ASN1Result<Lifetime> {
    certificate.read_sequence(|parts| {
        let lifetime = parts.next().read_sequence(|fields| {
            fields.read_optional(|it| it.read_tagged(Tag::context(0), |it| it.read_der()))?;
            let (_serial, _algorithm) = (fields.next().read_der()?, fields.next().read_der()?);
            let issuer = fields.next().read_der()?;
            let ends = fields.next().read_sequence(|it| time(it.next()).and(time(it.next())))?;
            let subject = fields.next().read_der()?;
            while fields.read_optional(|it| it.read_der())?.is_some() {}
            Ok(Lifetime { issuer, subject, ends })
        })?;
        let (_algorithm, _signature) = (parts.next().read_der()?, parts.next().read_der()?);
        Ok(lifetime)
    })
}

fn lifetimes(pem: &str) -> Vec<Lifetime> {
    let all = certificates(pem).unwrap_or_default();
    all.iter().filter_map(|it| yasna::parse_ber(it, lifetime).ok()).collect()
}

impl Credentials {
    /// When the first certificate of its own chain expires. None: it has none.
    pub fn certificate_expiry(&self) -> Option<Timestamp> {
        lifetimes(&self.certificate.as_ref()?.0).iter().map(|it| it.ends).min()
    }

    /// When the CA that has issued its chain expires. Other CAs in the bundle do not count.
    pub fn ca_expiry(&self) -> Option<Timestamp> {
        let chain = lifetimes(&self.certificate.as_ref()?.0);
        let has_issued = |ca: &Lifetime| chain.iter().any(|it| it.issuer == ca.subject);
        lifetimes(&self.ca).into_iter().filter(has_issued).map(|it| it.ends).max()
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::{Authority, Subject, UserName};
    use proptest::prelude::*;

    #[test]
    fn the_dates_are_those_of_the_certificate_and_of_its_own_ca() {
        let (ca, now) = (Authority::generate().unwrap(), Timestamp::now());
        let days = |time: Option<Timestamp>| (time.unwrap().0 - now.0 + 43_200) / 86_400;
        // From 2050 on, a date has another encoding.
        for lifetime in [1, 30_000] {
            let own = ca.issue(&Subject::User(UserName::admin()), &[], lifetime).unwrap();
            assert_eq!(days(own.certificate_expiry()), i64::from(lifetime));
            assert_eq!(days(own.ca_expiry()), i64::from(Authority::DAYS));
            let other = Authority::generate().unwrap().certificate().to_string();
            assert_eq!(Credentials { ca: other, ..own }.ca_expiry(), None);
        }
    }

    #[test]
    fn a_date_means_its_start_in_utc() {
        for text in ["1970-01-02", "1970-01-02T00:00:00Z", "1970-01-02 01:00:00+01:00"] {
            assert_eq!(text.parse(), Ok(Timestamp(86_400)), "{text}");
        }
        assert!("2030-02-30".parse::<Timestamp>().is_err());
    }

    proptest! {
        #[test]
        fn a_time_is_read_as_it_is_written(seconds in 0..253_402_300_800_i64) {
            prop_assert_eq!(Timestamp(seconds).to_string().parse(), Ok(Timestamp(seconds)));
        }
    }
}
