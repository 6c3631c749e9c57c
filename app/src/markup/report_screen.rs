//! The post-mortem's page as the server sends it to the browser, and the addresses of its forms.

use super::html::Html;
use ledger::model::authoring::{SectionKey, Suggestion};
use ledger::model::event::Profile;
use report::draft::TemplateQuestion;
use report::pages::PostMortemPreview;
use serde::{Deserialize, Serialize};
use std::fmt;

/// The ID of the form that sends the edit of a drawn button.
pub(crate) const EDIT_FORM: &str = "report-edits";

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReportScreen {
    /// If there is an editor, the HTML of this is only the report's header.
    pub(crate) preview: PostMortemPreview,
    pub(crate) editor: Option<EditorScreen>,
}

/// The drawn parts contain no sequence number, so an unrelated event leaves them in place.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct EditorScreen {
    pub title: String,
    pub owner: String,
    /// The reviews, and the open suggestions.
    pub notices: Html,
    /// Includes those that are not shown, so that a form stays open if its section is removed.
    pub sections: Vec<SectionScreen>,
    /// The last appendices, which no author can remove.
    pub closing: Html,
    pub questions: Vec<TemplateQuestion>,
    pub other_rows: Html,
    pub outline: Html,
    pub add_menu: Html,
    pub unused: Html,
}

impl EditorScreen {
    pub fn find_section(&self, key: &SectionKey) -> Option<&SectionScreen> {
        self.sections.iter().find(|section| section.key == *key)
    }
}

#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SectionScreen {
    pub key: SectionKey,
    pub name: String,
    pub is_shown: bool,
    pub is_written: bool,
    pub is_appendix: bool,
    /// Whether other sections can be placed in front of it.
    pub is_in_outline: bool,
    /// The appendices in front of it that no author can remove.
    pub preceding: Html,
    pub tools: Html,
    /// What the export has, or else the question that the section asks.
    pub text: Html,
    /// Who last wrote the text, and what needs a decision.
    pub notes: Html,
    /// Says who reads the section, and how it is written.
    pub hint: String,
    pub start: FormStart,
    pub suggestions: Vec<Suggestion>,
    /// The sentences that rest on a retracted claim.
    pub flagged: Vec<String>,
}

/// What the form of a section begins with.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct FormStart {
    pub heading: String,
    pub text: String,
    pub basis: String,
    pub placeholder: String,
}

/// A form that opens on the sheet. It is the value of the URL's parameter `edit`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum SheetForm {
    Title,
    /// Adds a section, which may answer the template's question at this position.
    Add(Option<usize>),
    /// Adds a section from the draft of this name, whose question is no longer asked.
    Unasked(String),
    Write(SectionKey),
    Suggest(SectionKey),
    /// The form of [`Self::Write`], filled with a suggestion for a browser without the page's code.
    Reword {
        section: SectionKey,
        suggestion: String,
    },
}

impl SheetForm {
    pub fn parse(text: &str) -> Self {
        match text.split_once('.').unwrap_or((text, "")) {
            ("title", _) => Self::Title,
            ("new", question) => Self::Add(question.parse().ok()),
            (section, "") => Self::Write(section.into()),
            (section, "suggest") => Self::Suggest(section.into()),
            (section, key) => Self::Reword { section: section.into(), suggestion: key.to_owned() },
        }
    }

    pub fn find_section(&self) -> Option<&SectionKey> {
        match self {
            Self::Title | Self::Add(_) | Self::Unasked(_) => None,
            Self::Write(section) | Self::Suggest(section) | Self::Reword { section, .. } => {
                Some(section)
            }
        }
    }

    /// Identifies the form on the sheet and its draft, whatever it was filled with.
    pub fn to_place(&self) -> Self {
        match self {
            Self::Reword { section, .. } => Self::Write(section.clone()),
            other => other.clone(),
        }
    }

    /// The fragment leads a browser without the page's code to the form.
    pub fn to_url(&self, profile: Profile) -> String {
        format!("?for={}&edit={self}#edit-{}", audience_name(profile), self.to_place())
    }
}

impl fmt::Display for SheetForm {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Title => formatter.write_str("title"),
            Self::Add(None) => formatter.write_str("new"),
            Self::Add(Some(question)) => write!(formatter, "new.{question}"),
            Self::Unasked(name) => write!(formatter, "new.{name}"),
            Self::Write(section) => write!(formatter, "{section}"),
            Self::Suggest(section) => write!(formatter, "{section}.suggest"),
            Self::Reword { section, suggestion } => write!(formatter, "{section}.{suggestion}"),
        }
    }
}

/// The name of an audience in URLs and forms.
pub fn audience_name(profile: Profile) -> &'static str {
    match profile {
        Profile::Internal => "internal",
        Profile::Management => "management",
        Profile::Customer => "customer",
    }
}
