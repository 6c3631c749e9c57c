//! Formats counts.

pub use evidence::display::format_grouped as grouped;
use evidence::reading::Total;

/// `20 of 10,000 or more`: how much is shown, of how much there is.
pub fn format_portion(shown: usize, total: Total) -> String {
    match total {
        Total::Exact(count) => format!("{} of {}", grouped_len(shown), grouped(count)),
        Total::AtLeast(count) => format!("{} of {} or more", grouped_len(shown), grouped(count)),
        Total::Unknown => {
            format!("{} of an unknown total", grouped_len(shown))
        }
    }
}

pub fn grouped_len(count: usize) -> String {
    grouped(u64::try_from(count).unwrap_or(u64::MAX))
}

/// `6th`.
pub fn ordinal(number: u32) -> String {
    let suffix = match (number % 10, number % 100) {
        (_, 11..=13) => "th",
        (1, _) => "st",
        (2, _) => "nd",
        (3, _) => "rd",
        _ => "th",
    };
    format!("{number}{suffix}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lower_bound_is_not_shown_as_a_total() {
        assert_eq!(format_portion(20, Total::AtLeast(10_000)), "20 of 10,000 or more");
    }

    #[test]
    fn ordinals_have_english_suffixes() {
        let cases = [
            (1, "1st"),
            (2, "2nd"),
            (3, "3rd"),
            (6, "6th"),
            (11, "11th"),
            (12, "12th"),
            (21, "21st"),
            (113, "113th"),
        ];
        for (number, text) in cases {
            assert_eq!(ordinal(number), text);
        }
    }
}
