//! The fields of the indices, and their types.

use std::collections::BTreeMap;
use std::rc::Rc;

use serde_json::Value;

use super::error::{Error, Result};
use super::glob::Glob;
use crate::store::{Document, IndexFamily, Scalar};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Text,
    Keyword,
    Long,
    Double,
    Date,
    /// The metadata field `_index`.
    Index,
    /// The metadata field `_id`.
    Id,
    /// The metadata field `_ignored`, which names the fields whose value was too long to index.
    Ignored,
}

impl Kind {
    const MAPPABLE: [Self; 5] = [Self::Text, Self::Keyword, Self::Long, Self::Double, Self::Date];
    const METADATA: [Self; 3] = [Self::Index, Self::Id, Self::Ignored];

    pub fn name(self) -> &'static str {
        match self {
            Self::Text => "text",
            Self::Keyword => "keyword",
            Self::Long => "long",
            Self::Double => "double",
            Self::Date => "date",
            Self::Index => "_index",
            Self::Id => "_id",
            Self::Ignored => "_ignored",
        }
    }

    pub fn is_numeric(self) -> bool {
        matches!(self, Self::Long | Self::Double | Self::Date)
    }
}

#[derive(Debug)]
pub struct Field {
    pub name: String,
    pub kind: Kind,
    /// Where a line has the value, such as `message` for `message.keyword`.
    path: String,
    ignore_above: Option<usize>,
}

impl Field {
    /// The line's value, unless it is too long to be indexed.
    pub fn read<'a>(&self, line: &'a Document) -> Option<&'a Scalar> {
        line.get(&self.path).filter(|value| !self.is_too_long(value))
    }

    fn is_too_long(&self, value: &Scalar) -> bool {
        let (Scalar::Text(text), Some(limit)) = (value, self.ignore_above) else { return false };
        text.len() > limit && text.encode_utf16().count() > limit
    }

    /// Refuses a field by which lines cannot be sorted or aggregated.
    pub(crate) fn require_values(&self) -> Result<()> {
        let name = &self.name;
        match self.kind {
            Kind::Text => Err(Error::illegal_argument(format!(
                "Fielddata is disabled on [{name}]. Text fields cannot be aggregated or sorted. \
                 Use a keyword field instead."
            ))
            .on_shard()),
            Kind::Id | Kind::Ignored => {
                Err(Error::unsupported(format!("sorting or aggregating by [{name}]")))
            }
            _ => Ok(()),
        }
    }
}

/// The fields that any of some families has.
#[derive(Debug, Default)]
pub struct Mapping {
    fields: BTreeMap<String, Rc<Field>>,
}

impl Mapping {
    pub fn of<'a>(families: impl IntoIterator<Item = &'a IndexFamily>) -> Self {
        let mut mapping = Self::default();
        for family in families {
            mapping.add_properties("", &family.mappings);
        }
        mapping
    }

    fn add_properties(&mut self, prefix: &str, parent: &Value) {
        for (name, definition) in list_entries(parent, "properties") {
            let path = format!("{prefix}{name}");
            self.add_field(path.clone(), &path, definition);
            for (suffix, variant) in list_entries(definition, "fields") {
                self.add_field(format!("{path}.{suffix}"), &path, variant);
            }
            self.add_properties(&format!("{path}."), definition);
        }
    }

    fn add_field(&mut self, name: String, path: &str, definition: &Value) {
        let type_name = definition.get("type").and_then(Value::as_str);
        let Some(kind) = Kind::MAPPABLE.into_iter().find(|kind| Some(kind.name()) == type_name)
        else {
            return;
        };
        let limit = definition.get("ignore_above").and_then(Value::as_u64);
        let ignore_above = limit.and_then(|limit| usize::try_from(limit).ok());
        let field = Field { name: name.clone(), kind, path: path.to_owned(), ignore_above };
        self.fields.insert(name, Rc::new(field));
    }

    /// The mapped fields, without the metadata fields.
    pub fn fields(&self) -> impl Iterator<Item = &Rc<Field>> {
        self.fields.values()
    }

    /// `None` for a field that is not mapped.
    pub fn find(&self, name: &str) -> Result<Option<Rc<Field>>> {
        if !name.starts_with('_') {
            return Ok(self.fields.get(name).cloned());
        }
        let kind = Kind::METADATA.into_iter().find(|kind| kind.name() == name);
        let kind = kind.ok_or_else(|| Error::unsupported(format!("the field [{name}]")))?;
        let field = Field { name: name.to_owned(), kind, path: String::new(), ignore_above: None };
        Ok(Some(Rc::new(field)))
    }

    /// The fields that a name or a pattern such as `request.*` stands for.
    pub fn expand(&self, pattern: &str) -> Result<Vec<Rc<Field>>> {
        if !pattern.contains('*') {
            return Ok(self.find(pattern)?.into_iter().collect());
        }
        let glob = Glob::of_names(pattern);
        Ok(self.fields().filter(|field| glob.matches(&field.name)).cloned().collect())
    }

    /// The value of a line's `_ignored`.
    pub(crate) fn list_ignored<'a>(&'a self, line: &'a Document) -> impl Iterator<Item = &'a str> {
        let limited = self.fields().filter(|field| field.ignore_above.is_some());
        limited
            .filter(|field| line.get(&field.path).is_some_and(|value| field.is_too_long(value)))
            .map(|field| field.name.as_str())
    }
}

fn list_entries<'a>(parent: &'a Value, key: &str) -> impl Iterator<Item = (&'a String, &'a Value)> {
    parent.get(key).and_then(Value::as_object).into_iter().flatten()
}
