//! Finds the text of XML elements that are named like a secret. The XML may be a fragment.

use super::Masker;
use super::assignments::is_real_value;
use std::ops::Range;

const CDATA_START: &str = "<![CDATA[";
const CDATA_END: &str = "]]>";

impl Masker {
    pub(super) fn find_in_elements(&mut self, text: &str, mut add: impl FnMut(Range<usize>)) {
        let mut rest = text;
        while let Some((before, content)) = rest.split_once('>') {
            rest = content;
            let Some(name) = read_opening_tag(before) else { continue };
            let value = match content.strip_prefix(CDATA_START) {
                Some(data) => {
                    rest = data;
                    data.split(CDATA_END).next()
                }
                None => read_text(content),
            };
            let Some(value) = value else { continue };
            let end = text.len() - rest.len() + value.trim_end().len();
            rest = text.get(end..).unwrap_or_default();
            let value = value.trim();
            if self.take_name(name, value) && is_real_value(value) {
                add(end - value.len()..end);
            }
        }
    }
}

/// The name in the opening tag that `before` ends with. The tag's `>` is not part of `before`.
fn read_opening_tag(before: &str) -> Option<&str> {
    let (_, tag) = before.rsplit_once('<')?;
    let opens = tag.starts_with(char::is_alphabetic) && !tag.ends_with('/');
    tag.split_whitespace().next().filter(|_| opens)
}

/// The text up to the closing tag, or the first word of an element that was cut off. `None` after a
/// placeholder, as in `login <password> [host]`.
fn read_text(content: &str) -> Option<&str> {
    match content.split_once('<') {
        // JSON may escape the slash, and Markdown escapes the bracket.
        Some((text, tag)) if tag.trim_start_matches('\\').starts_with('/') => {
            Some(text.trim_end_matches('\\'))
        }
        None if content.starts_with(char::is_alphanumeric) => content.split_whitespace().next(),
        _ => None,
    }
}
