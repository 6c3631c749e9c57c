//! Numbers that preserve their original text.

use serde::{Deserialize, Serialize};

/// A number stored as the source sent it, so that no precision is lost and `NaN` remains a value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Number(Box<str>);

impl Number {
    /// Accepts decimal and scientific notation, `NaN`, `+Inf`, `-Inf` and `Infinity`.
    #[inline]
    pub fn parse(text: &str) -> Option<Self> {
        if count_integer_digits(text).is_some() {
            return Some(Self(text.into()));
        }
        let text = text.trim();
        text.parse::<f64>().ok().map(|_| Self(text.into()))
    }

    /// Wraps a locally computed count.
    pub fn count(count: u64) -> Self {
        Self(count.to_string().into())
    }

    pub fn text(&self) -> &str {
        &self.0
    }

    /// The nearest `f64`. Invalid text, which only deserialization can produce, yields NaN.
    pub fn value(&self) -> f64 {
        self.0.parse().unwrap_or(f64::NAN)
    }

    /// Whether this is exactly zero (`0`, `0.0`, `-0`, `0e0`), never NaN.
    pub fn is_zero(&self) -> bool {
        self.value() == 0.0
    }

    /// For a plain decimal, a key that is cheaper than the value and never contradicts its order.
    pub(crate) fn sort_key(&self) -> Option<(usize, &str)> {
        let digits = count_integer_digits(&self.0)?;
        (digits == 1 || !self.0.starts_with('0')).then_some((digits, &self.0))
    }
}

/// `None` unless `text` is a plain decimal. This recognizes most samples, at a fraction of the cost
/// of converting them.
#[inline]
fn count_integer_digits(text: &str) -> Option<usize> {
    let digits = text.bytes().take_while(u8::is_ascii_digit).count();
    let is_plain = match text.as_bytes().split_at(digits) {
        ([_, ..], []) => true,
        ([_, ..], [b'.', fraction @ ..]) => fraction.iter().all(u8::is_ascii_digit),
        _ => false,
    };
    is_plain.then_some(digits)
}

#[cfg(test)]
mod tests {
    use super::Number;

    #[test]
    fn parse_accepts_what_the_standard_library_accepts() {
        let parts = ["", "0", "19", ".", "-", "+", "e", " ", "Inf", "\u{663}"];
        let pairs: Vec<_> = parts.iter().flat_map(|a| parts.map(|b| format!("{a}{b}"))).collect();
        for text in pairs.iter().flat_map(|a| pairs.iter().map(move |b| format!("{a}{b}"))) {
            assert_eq!(
                Number::parse(&text).is_some(),
                text.trim().parse::<f64>().is_ok(),
                "{text}"
            );
        }
    }
}
