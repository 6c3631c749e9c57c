//! Finds a name or a version in free text, such as a commit's subject or paths.

/// Whether the text has the name, and not only as part of a longer word or version.
pub(in crate::changes) fn mentions(text: &str, name: &str) -> bool {
    let (text, name) = (text.to_lowercase(), name.to_lowercase());
    !name.is_empty()
        && text.match_indices(&name).any(|(start, _)| {
            let (before, rest) = text.split_at(start);
            let (_, after) = rest.split_at(name.len());
            !continues_word(before.chars().rev()) && !continues_word(after.chars())
        })
}

/// `letters` lead away from the name. A dot joins the numbers of a version.
fn continues_word(mut letters: impl Iterator<Item = char>) -> bool {
    match letters.next() {
        Some('.') => letters.next().is_some_and(|letter| letter.is_ascii_digit()),
        letter => letter.is_some_and(char::is_alphanumeric),
    }
}

#[cfg(test)]
mod tests {
    use super::mentions;

    #[test]
    fn a_name_counts_only_as_a_whole() {
        for (text, name) in [("apps/Mail.yaml", "mail"), ("mail: release 5.9.0.", "5.9.0")] {
            assert!(mentions(text, name), "{text}");
        }
        for (text, name) in [("email", "mail"), ("5.9.0", "5.9"), ("1.5.9", "5.9"), ("mail", "")] {
            assert!(!mentions(text, name), "{text}");
        }
    }
}
