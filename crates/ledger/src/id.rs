//! Identifier types. Short IDs such as `E-17` are permanent within an incident and appear in text
//! and URLs.

use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, fmt, str::FromStr};

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("\"{0}\" is not a valid ID of this kind")]
pub struct NotAnId(pub String);

/// Declares each ID type with its variant of [`AnyId`] and its letter.
macro_rules! short_ids {
    ($($(#[$doc:meta])* $variant:ident($name:ident) = $letter:literal;)*) => {
        $(
            $(#[$doc])*
            #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
            #[serde(into = "String", try_from = "String")]
            pub struct $name(pub u32);

            impl $name {
                /// Returns the ID after the highest in `known`.
                pub fn next<V>(known: &BTreeMap<Self, V>) -> Self {
                    Self(known.last_key_value().map_or(1, |(last, _)| last.0.saturating_add(1)))
                }

                /// Returns the ID in `known` with the closest number.
                pub fn nearest<V>(self, known: &BTreeMap<Self, V>) -> Option<Self> {
                    known.keys().copied().min_by_key(|key| key.0.abs_diff(self.0))
                }
            }

            impl fmt::Display for $name {
                fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                    write!(formatter, "{}-{}", $letter, self.0)
                }
            }

            impl FromStr for $name {
                type Err = NotAnId;
                fn from_str(text: &str) -> Result<Self, NotAnId> {
                    text.strip_prefix(concat!($letter, "-"))
                        .filter(|digits| !digits.is_empty() && digits.len() <= 9 && digits.bytes().all(|byte| byte.is_ascii_digit()))
                        .and_then(|digits| digits.parse().ok())
                        .filter(|number| *number > 0)
                        .map(Self)
                        .ok_or_else(|| NotAnId(text.to_owned()))
                }
            }

            impl From<$name> for String {
                fn from(id: $name) -> Self {
                    id.to_string()
                }
            }

            impl TryFrom<String> for $name {
                type Error = NotAnId;
                fn try_from(text: String) -> Result<Self, NotAnId> {
                    text.parse()
                }
            }

            impl From<$name> for AnyId {
                fn from(id: $name) -> Self {
                    Self::$variant(id)
                }
            }
        )*

        /// A short ID of any kind.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
        #[serde(into = "String", try_from = "String")]
        pub enum AnyId {
            $($(#[$doc])* $variant($name),)*
        }

        impl AnyId {
            /// The prefix, such as `E` in `E-17`.
            pub fn letter(self) -> &'static str {
                match self { $(Self::$variant(_) => $letter,)* }
            }
        }

        impl fmt::Display for AnyId {
            fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                match self { $(Self::$variant(id) => id.fmt(formatter),)* }
            }
        }

        impl FromStr for AnyId {
            type Err = NotAnId;
            fn from_str(text: &str) -> Result<Self, NotAnId> {
                $(if let Ok(id) = text.parse::<$name>() { return Ok(Self::$variant(id)); })*
                Err(NotAnId(text.to_owned()))
            }
        }

        impl From<AnyId> for String {
            fn from(id: AnyId) -> Self {
                id.to_string()
            }
        }

        impl TryFrom<String> for AnyId {
            type Error = NotAnId;
            fn try_from(text: String) -> Result<Self, NotAnId> {
                text.parse()
            }
        }
    };
}

short_ids! {
    /// A query run, file, pasted text, link, statement or image.
    EvidenceId(EvidenceId) = "E";
    /// A claim supported by evidence.
    FindingId(FindingId) = "F";
    /// A hypothesis, or a hunch that may become one.
    HypothesisId(HypothesisId) = "H";
    /// A question to one stream.
    QuestionId(QuestionId) = "Q";
    RetractionId(RetractionId) = "R";
    /// A paragraph of the running note.
    ParagraphId(ParagraphId) = "N";
    /// A timeline entry.
    MomentId(TimelineEntryId) = "M";
    PredictionId(PredictionId) = "P";
    ContradictionId(ContradictionId) = "X";
    ActionId(ActionId) = "A";
    FollowUpId(FollowUpId) = "U";
}

impl AnyId {
    /// What screens call an item of this kind, such as `Timeline entry`.
    pub fn name_kind(self) -> &'static str {
        match self {
            Self::EvidenceId(_) => "Evidence",
            Self::FindingId(_) => "Finding",
            Self::HypothesisId(_) => "Hypothesis",
            Self::QuestionId(_) => "Question",
            Self::RetractionId(_) => "Retraction",
            Self::ParagraphId(_) => "Note",
            Self::MomentId(_) => "Timeline entry",
            Self::PredictionId(_) => "Test",
            Self::ContradictionId(_) => "Contradiction",
            Self::ActionId(_) => "Action",
            Self::FollowUpId(_) => "Follow-up",
        }
    }

    /// Whether lists, dialogs and messages show this ID. People seldom cite the other kinds, whose
    /// IDs appear only on their own pages and where somebody has cited them.
    pub fn is_shown(self) -> bool {
        !matches!(
            self,
            Self::QuestionId(_) | Self::RetractionId(_) | Self::ParagraphId(_) | Self::MomentId(_)
        )
    }

    /// Refers to the item inside a sentence, as `F-3` or as `the timeline entry`.
    pub fn mention(self) -> String {
        if self.is_shown() {
            self.to_string()
        } else {
            format!("the {}", self.name_kind().to_ascii_lowercase())
        }
    }
}

macro_rules! text_ids {
    ($($(#[$doc:meta])* $name:ident;)*) => {$(
        $(#[$doc])*
        #[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
        #[serde(transparent)]
        pub struct $name(pub String);

        impl fmt::Display for $name {
            fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                self.0.fmt(formatter)
            }
        }

        impl From<&str> for $name {
            fn from(text: &str) -> Self {
                Self(text.to_owned())
            }
        }
    )*};
}

text_ids! {
    /// Opaque, so that the hash chain contains no names.
    ActorId;
    /// The UUIDv7 of an incident ledger or the system ledger.
    LedgerId;
    /// A client-generated idempotency key. Repeating a command returns its first result.
    CommandId;
    /// Identifies content in the blob store.
    BlobId;
    /// An incident's URL segment, such as `lock-convoy`.
    Slug;
    /// A stream's URL segment within its incident, such as `broker-logs`.
    StreamKey;
}

/// Converts a name to at most 60 lowercase ASCII letters, digits and hyphens.
pub fn slug_of(name: &str) -> String {
    let mut slug = String::new();
    for letter in name.chars() {
        if letter.is_ascii_alphanumeric() {
            slug.push(letter.to_ascii_lowercase());
        } else if !slug.is_empty() && !slug.ends_with('-') {
            slug.push('-');
        }
        if slug.len() >= 60 {
            break;
        }
    }
    slug.trim_end_matches('-').to_owned()
}
