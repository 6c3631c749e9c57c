//! What the code that treats all events alike must know about one.

use crate::id::AnyId;
use crate::model::event::{Cite, Profile};
use std::borrow::Cow;

/// Each subject builds this for its events. The default describes an event of the incident itself that
/// has no text, and that changes every version of the post-mortem.
pub struct Synopsis<'a> {
    /// `None` stands for the incident.
    pub(crate) item: Option<AnyId>,
    /// Whether the event allocates the ID of `item`.
    pub(crate) is_new: bool,
    pub(crate) cites: &'a [Cite],
    /// What a search finds `item` by.
    pub(crate) texts: Vec<Cow<'a, str>>,
    /// A form that has not shown the previous values must not replace them.
    pub replacements: Vec<Replacement>,
    pub(crate) field: Option<Field>,
    /// The versions of the post-mortem that the event can change.
    pub(crate) printed_in: &'a [Profile],
    pub(crate) origin: Origin,
}

/// A value that an event puts in the place of the previous one.
pub struct Replacement {
    pub slot: Slot,
    /// `None` if the value has no form that a person could read.
    pub text: Option<String>,
}

/// A place in the incident that holds one value.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub struct Slot {
    pub name: &'static str,
    /// The item, stream, member or other thing that has the value. `None` stands for the incident.
    pub holder: Option<String>,
}

/// An optional field that an event sets or clears.
pub(crate) struct Field {
    pub label: &'static str,
    pub is_set: bool,
    pub values: Values,
    /// Whether it shows that its author is at work.
    pub is_manual: bool,
}

/// How many values a field has at a time.
pub(crate) enum Values {
    One,
    OnePerAuthor,
    /// Fields with different labels replace each other if they have the same key.
    OnePerKey(String),
}

/// Who makes an event, whoever its author is.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Origin {
    Author,
    /// Inquest measures in the name of the person whose access it uses, and a webhook writes in the name
    /// of the person who owns its token.
    Automatic,
    /// It is automatic if its item is the notification of an alert.
    SameAsItem,
}

impl Default for Synopsis<'_> {
    fn default() -> Self {
        Self {
            item: None,
            is_new: false,
            cites: &[],
            texts: Vec::new(),
            replacements: Vec::new(),
            field: None,
            printed_in: &[Profile::Internal, Profile::Management, Profile::Customer],
            origin: Origin::Author,
        }
    }
}

impl<'a> Synopsis<'a> {
    pub(crate) fn of(item: impl Into<AnyId>) -> Self {
        Self { item: Some(item.into()), ..Self::default() }
    }

    pub(crate) fn creating(item: impl Into<AnyId>) -> Self {
        Self { is_new: true, ..Self::of(item) }
    }

    pub(crate) fn citing(self, cites: &'a [Cite]) -> Self {
        Self { cites, ..self }
    }

    pub(crate) fn searching(mut self, text: &'a str) -> Self {
        self.texts.extend((!text.is_empty()).then_some(text.into()));
        self
    }

    pub(crate) fn searching_owned(mut self, text: String) -> Self {
        self.texts.extend((!text.is_empty()).then_some(text.into()));
        self
    }

    pub(crate) fn searching_all(self, texts: impl IntoIterator<Item = &'a String>) -> Self {
        texts.into_iter().fold(self, |synopsis, text| synopsis.searching(text))
    }

    pub(crate) fn replacing(self, name: &'static str, text: impl ToString) -> Self {
        self.add_replacement(name, Some(text.to_string()))
    }

    pub(crate) fn replacing_optional(
        self,
        name: &'static str,
        text: Option<impl ToString>,
    ) -> Self {
        match text {
            Some(text) => self.replacing(name, text),
            None => self,
        }
    }

    pub(crate) fn replacing_unquoted(self, name: &'static str) -> Self {
        self.add_replacement(name, None)
    }

    fn add_replacement(mut self, name: &'static str, text: Option<String>) -> Self {
        let slot = Slot { name, holder: self.item.map(|id| id.to_string()) };
        self.replacements.push(Replacement { slot, text });
        self
    }

    /// Names what has the last replaced value, if that is not the item.
    pub(crate) fn held_by(mut self, holder: impl ToString) -> Self {
        if let Some(replacement) = self.replacements.last_mut() {
            replacement.slot.holder = Some(holder.to_string());
        }
        self
    }

    /// The event sets or clears an optional field, which no form replaces whole.
    pub(crate) fn setting(self, label: &'static str, is_set: bool) -> Self {
        Self { field: Some(Field { label, is_set, values: Values::One, is_manual: true }), ..self }
    }

    /// A person replaces an optional field. An empty text clears it.
    pub(crate) fn editing(self, label: &'static str, text: impl ToString) -> Self {
        let text = text.to_string();
        self.setting(label, !text.is_empty()).add_replacement(label, Some(text))
    }

    /// Like [`Self::editing`], for a value that a message cannot quote.
    pub(crate) fn editing_unquoted(self, label: &'static str, is_set: bool) -> Self {
        self.setting(label, is_set).replacing_unquoted(label)
    }

    /// The field has one value for each key. No other field of the item may use the key by chance.
    pub(crate) fn keyed(self, key: impl ToString) -> Self {
        self.change_field(|field| field.values = Values::OnePerKey(key.to_string()))
    }

    pub(crate) fn per_author(self) -> Self {
        self.change_field(|field| field.values = Values::OnePerAuthor)
    }

    /// The field is written without its author, so it does not show that they are at work.
    pub(crate) fn unattended(self) -> Self {
        self.change_field(|field| field.is_manual = false)
    }

    fn change_field(mut self, change: impl FnOnce(&mut Field)) -> Self {
        if let Some(field) = &mut self.field {
            change(field);
        }
        self
    }

    pub(crate) fn printed_in(self, printed_in: &'a [Profile]) -> Self {
        Self { printed_in, ..self }
    }

    pub(crate) fn unprinted(self) -> Self {
        self.printed_in(&[])
    }

    /// The event updates a published version, but does not make it a draft again.
    pub(crate) fn automatic(self) -> Self {
        Self { origin: Origin::Automatic, ..self }
    }

    pub(crate) fn automatic_for_notification(self) -> Self {
        Self { origin: Origin::SameAsItem, ..self }
    }
}
