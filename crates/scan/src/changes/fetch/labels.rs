//! The labels of a series, and how one is found by its name.

use std::collections::BTreeMap;

pub(in crate::changes) type Labels = BTreeMap<String, String>;

/// Dots in the name of a label equal underscores.
pub(in crate::changes) fn is_named(label: &str, name: &str) -> bool {
    let plain = |byte: u8| if byte == b'.' { b'_' } else { byte };
    label.len() == name.len() && label.bytes().map(plain).eq(name.bytes().map(plain))
}

/// The first of these labels that is present, and its value.
pub(in crate::changes) fn find_first<'a, 'b>(
    labels: &'a Labels,
    names: impl IntoIterator<Item = &'b str>,
) -> Option<(&'a str, &'a str)> {
    let find = |name: &str| labels.iter().find(|(label, _)| is_named(label, name));
    names.into_iter().find_map(find).map(|(label, value)| (label.as_str(), value.as_str()))
}

/// One label of a series. Both parts are empty if it has none for the purpose.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::changes) struct Label<'a> {
    pub name: &'a str,
    pub value: &'a str,
}

impl<'a> From<(&'a str, &'a str)> for Label<'a> {
    fn from((name, value): (&'a str, &'a str)) -> Self {
        Self { name, value }
    }
}

/// Reads `name=value` pairs that are separated by spaces.
#[cfg(test)]
pub(crate) fn parse_labels(text: &str) -> Labels {
    let pairs = text.split(' ').filter_map(|pair| pair.split_once('='));
    pairs.map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
}
