//! The post-mortem and its follow-ups.

pub mod commands;
pub(crate) mod editor;
pub mod fields;

pub use fields::ReportField;

use crate::id::{ActorId, AnyId, FollowUpId};
use crate::model::authoring::{Outline, Review, SectionEdits, SectionKey, Stamped, Suggestion};
use crate::model::event::{Cite, Part, Profile, heading};
use crate::model::publication::{Appendix, CurrentVersion, StoredVersion};
use crate::model::state::{AuthoredText, Stamp, State, is_default};
use crate::model::synopsis::Synopsis;
use crate::model::wording::{Row, Wording, field_row, item_row, row};
use crate::replay::apply::links::{link, link_all};
use crate::replay::apply::{Touched, ensure_new, get_mut, sign_text};
use evidence::time::Micros;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum ReportEvent {
    /// An item was included in the post-mortem or removed from it.
    ItemPinned {
        id: AnyId,
        pinned: bool,
    },
    /// The text of a post-mortem section was written.
    PartWritten {
        part: Part,
        /// An empty string removes the text.
        text: String,
        cites: Vec<Cite>,
    },
    FollowUpRecorded {
        follow_up: FollowUpId,
        text: String,
        cites: Vec<Cite>,
        /// The claim that this follow-up addresses.
        answers: Option<AnyId>,
    },
    FollowUpAssigned {
        follow_up: FollowUpId,
        /// A team or role, as free text. May be empty.
        owner: String,
        due: Option<Micros>,
        /// Ticket URL. May be empty.
        ticket: String,
    },
    FollowUpClosed {
        follow_up: FollowUpId,
        /// `false` means abandoned.
        done: bool,
        /// May be empty if done.
        why: String,
    },
    /// Sets the replacement for a name in external documents.
    AliasSet {
        name: String,
        /// An empty string removes the alias.
        alias: String,
    },
    Published {
        /// Consecutive, starting at 1.
        version: u32,
        profile: Profile,
        /// Sequence number of the last event included.
        upto: u64,
        /// The changes since the previous version. May be empty.
        why: String,
    },
    Signed {
        version: u32,
    },
    FollowUpPrioritized {
        follow_up: FollowUpId,
        /// An empty string clears the priority.
        priority: String,
    },
    FieldWritten {
        field: ReportField,
        /// An empty string clears the field.
        text: String,
        cites: Vec<Cite>,
    },
    /// Chooses the appendices of the version that is published next.
    AppendicesChosen {
        /// In document order. `None` withdraws the choice.
        appendices: Option<Vec<Appendix>>,
    },
    /// Names the edition of the rules by which the following versions are built.
    EditionSet {
        edition: u32,
    },
    /// Precedes the publishing of a version, and follows each redaction of its content.
    VersionStored {
        /// `None` if the record is damaged.
        content: Option<StoredVersion>,
    },
    OutlineChanged {
        outline: Outline,
    },
    /// Replaces all earlier edits of that section.
    SectionEdited {
        edits: SectionEdits,
    },
    /// The section follows the record again.
    SectionRestored {
        section: SectionKey,
    },
    Suggested {
        suggestion: Suggestion,
    },
    /// A suggestion was accepted, dismissed or superseded.
    SuggestionSettled {
        key: String,
    },
    ReviewRequested {
        reviewer: ActorId,
        asked_by: ActorId,
    },
    /// Releases up to 0.8.0 ended a review in this way, without an answer.
    ReviewFinished {
        reviewer: ActorId,
    },
    /// Ends a review, and replaces the reviewer's earlier answer.
    Reviewed {
        reviewer: ActorId,
        is_approved: bool,
        /// Plain text. It is empty for an approval.
        comment: String,
    },
}

/// A task for after the incident.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FollowUp {
    pub id: FollowUpId,
    pub text: String,
    pub cites: Vec<Cite>,
    /// The claim that this follow-up addresses.
    pub answers: Option<AnyId>,
    /// A team or role. May be empty.
    pub owner: String,
    pub due: Option<Micros>,
    /// Ticket URL. May be empty.
    pub ticket: String,
    pub recorded: Stamp,
    /// Whether it was completed (`true`) or abandoned, and why.
    pub closed: Option<(Stamp, bool, String)>,
    /// Free text, such as "P1". May be empty.
    #[serde(default, skip_serializing_if = "is_default")]
    pub priority: String,
}

/// A published version of the post-mortem.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Published {
    /// Starts at 1.
    pub version: u32,
    pub profile: Profile,
    /// Sequence number of the last event included.
    pub upto: u64,
    /// The changes since the previous version. May be empty.
    pub why: String,
    pub stamp: Stamp,
    /// Sign-offs, oldest first.
    pub signed: Vec<Stamp>,
}

/// What people have written and chosen for the post-mortem.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ReportFacts {
    #[serde(skip_serializing_if = "is_default")]
    title: Option<Arc<AuthoredText>>,
    #[serde(skip_serializing_if = "is_default")]
    owner: Option<Arc<AuthoredText>>,
    #[serde(skip_serializing_if = "is_default")]
    key_figures: Option<Arc<AuthoredText>>,
    #[serde(skip_serializing_if = "is_default")]
    root_cause: Option<Arc<AuthoredText>>,
    #[serde(skip_serializing_if = "is_default")]
    resolution: Option<Arc<AuthoredText>>,
    #[serde(skip_serializing_if = "is_default")]
    customer_title: Option<Arc<AuthoredText>>,
    #[serde(skip_serializing_if = "is_default")]
    customer_text: Option<Arc<AuthoredText>>,
    /// `None` until somebody changes it.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) outline: Option<Arc<Outline>>,
    /// The section that was edited last comes last.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) sections: Vec<Arc<Stamped<SectionEdits>>>,
    /// The event that last changed each typed text. A section's own stamp also moves with its rows.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) writings: BTreeMap<SectionKey, Stamp>,
    /// Those that nobody has settled, the oldest first.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) suggestions: Vec<Arc<Stamped<Suggestion>>>,
    /// Those who have not finished, in the order in which they were asked.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) reviewers: Vec<Stamped<ActorId>>,
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) reviews: Vec<Review>,
    /// Those of the version that is published next, in document order.
    #[serde(skip_serializing_if = "is_default")]
    pub appendices: Option<Vec<Appendix>>,
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) edition: Option<u32>,
    /// Marks a copy of the state from which a version is rebuilt without the editor.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) predates_editor: bool,
    /// The latest copy of each version.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) stored_versions: Vec<StoredVersion>,
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) current_versions: Vec<CurrentVersion>,
}

/// The audiences whose versions have the outline and its sections.
const COLLEAGUES: &[Profile] = &[Profile::Internal, Profile::Management];
const PRIORITY: &str = "priority";

impl ReportEvent {
    pub(crate) fn synopsis(&self) -> Synopsis<'_> {
        match self {
            Self::PartWritten { part, text, cites } => Synopsis::default()
                .searching(text)
                .citing(cites)
                .replacing("text", text)
                .held_by(format!("“{}”", heading(*part))),
            Self::FollowUpRecorded { follow_up, text, cites, .. } => {
                Synopsis::creating(*follow_up).searching(text).citing(cites)
            }
            Self::FollowUpAssigned { follow_up, .. } => {
                Synopsis::of(*follow_up).replacing_unquoted("assignment")
            }
            Self::AliasSet { name, alias } => Synopsis::default()
                .replacing("alias", alias)
                .held_by(name)
                .printed_in(&[Profile::Management, Profile::Customer]),
            Self::Published { profile, .. } => {
                Synopsis::default().printed_in(std::slice::from_ref(profile))
            }
            Self::Signed { .. } => Synopsis::default().unprinted(),
            Self::ItemPinned { .. } | Self::FollowUpClosed { .. } => Synopsis::default(),
            Self::FollowUpPrioritized { follow_up, priority } => {
                Synopsis::of(*follow_up).editing(PRIORITY, priority)
            }
            Self::FieldWritten { field, text, cites } => field.summarize(text).citing(cites),
            Self::AppendicesChosen { appendices } => {
                Synopsis::default().setting("list of appendices", appendices.is_some()).unprinted()
            }
            Self::EditionSet { .. } => {
                Synopsis::default().setting("edition of the report", true).unprinted()
            }
            Self::VersionStored { content } => {
                let digest = content.as_ref().map_or("", |content| content.blob.digest.as_str());
                let synopsis = Synopsis::default().setting("content of a version", true);
                synopsis.keyed(format!("version {digest}")).unprinted()
            }
            Self::OutlineChanged { .. } => {
                Synopsis::default().setting("outline of the report", true).printed_in(COLLEAGUES)
            }
            Self::SectionEdited { edits } => summarize_section(&edits.key, true)
                .searching(edits.text.as_deref().unwrap_or_default()),
            Self::SectionRestored { section } => summarize_section(section, false),
            Self::Suggested { suggestion } => summarize_suggestion(&suggestion.key, true),
            Self::SuggestionSettled { key } => summarize_suggestion(key, false),
            Self::ReviewRequested { reviewer, .. } => summarize_review(reviewer, true),
            Self::ReviewFinished { reviewer } | Self::Reviewed { reviewer, .. } => {
                summarize_review(reviewer, false)
            }
        }
    }

    pub(crate) fn describe(&self, wording: &Wording<'_>) -> Option<Row> {
        let section_row = |verb: &str, key: &SectionKey| {
            let name = wording.state.name_section(key);
            row(None, format!("{verb} “{name}” in the post-mortem"), "")
        };
        match self {
            Self::ItemPinned { id, pinned } => {
                item_row(*id, if *pinned { "pinned" } else { "unpinned" }, "")
            }
            Self::PartWritten { text, .. } => row(None, "post-mortem written", text),
            Self::FollowUpRecorded { follow_up, text, .. } => {
                item_row(*follow_up, "recorded", text)
            }
            Self::FollowUpAssigned { follow_up, owner, .. } => {
                item_row(*follow_up, "assigned to", owner)
            }
            Self::FollowUpClosed { follow_up, done, why } => {
                item_row(*follow_up, if *done { "done" } else { "cancelled" }, why)
            }
            Self::AliasSet { .. } => row(None, "alias set", ""),
            Self::Published { version, why, .. } => {
                row(None, format!("version {version} published"), why)
            }
            Self::Signed { version } => row(None, format!("version {version} signed"), ""),
            Self::FollowUpPrioritized { follow_up, priority } => {
                field_row(Some((*follow_up).into()), PRIORITY, priority)
            }
            Self::FieldWritten { field, text, .. } => field_row(None, field.label(), text),
            Self::OutlineChanged { .. } => row(None, "changed the outline of the post-mortem", ""),
            Self::SectionEdited { edits } if !edits.is_empty() => section_row("edited", &edits.key),
            Self::SectionRestored { section } => section_row("restored", section),
            Self::Suggested { suggestion } if !suggestion.is_replaced => {
                row(None, "suggested a change to the post-mortem", "")
            }
            Self::ReviewRequested { reviewer, .. } => row(
                None,
                format!("asked {} to review the post-mortem", wording.person(reviewer)),
                "",
            ),
            Self::ReviewFinished { .. } => row(None, "finished reviewing the post-mortem", ""),
            Self::Reviewed { is_approved: true, .. } => row(None, "approved the post-mortem", ""),
            Self::Reviewed { comment, .. } => row(None, "commented on the post-mortem", comment),
            // A replaced text and the end of a suggestion need no row, since their section changes too.
            Self::Suggested { .. }
            | Self::SuggestionSettled { .. }
            | Self::SectionEdited { .. }
            | Self::AppendicesChosen { .. }
            | Self::EditionSet { .. }
            | Self::VersionStored { .. } => None,
        }
    }
}

fn summarize_section(key: &SectionKey, is_set: bool) -> Synopsis<'static> {
    let synopsis = Synopsis::default().setting("section of the report", is_set);
    synopsis.keyed(format!("section {key}")).printed_in(COLLEAGUES)
}

fn summarize_suggestion(key: &str, is_set: bool) -> Synopsis<'static> {
    Synopsis::default().setting("suggestion", is_set).keyed(format!("suggestion {key}")).unprinted()
}

fn summarize_review(reviewer: &ActorId, is_set: bool) -> Synopsis<'static> {
    let synopsis = Synopsis::default().setting("request for a review", is_set);
    synopsis.keyed(format!("reviewer {}", reviewer.0)).unprinted()
}

pub(crate) fn apply(
    state: &mut State,
    stamp: &Stamp,
    event: &ReportEvent,
) -> Result<Touched, String> {
    match event {
        ReportEvent::ItemPinned { id, pinned } => {
            if *pinned {
                state.pinned.insert(*id);
            } else {
                state.pinned.remove(id);
            }
            Ok(Touched::DOCUMENT | Touched::TIMELINE)
        }
        ReportEvent::PartWritten { part, text, cites } => {
            if text.is_empty() {
                state.parts.remove(part);
            } else {
                state.parts.insert(*part, sign_text(stamp, text, cites));
            }
            Ok(Touched::DOCUMENT)
        }
        ReportEvent::FollowUpRecorded { follow_up, text, cites, answers } => {
            ensure_new(&state.follow_ups, follow_up)?;
            let recorded = FollowUp {
                id: *follow_up,
                text: text.clone(),
                cites: cites.clone(),
                answers: *answers,
                owner: String::new(),
                due: None,
                ticket: String::new(),
                recorded: stamp.clone(),
                closed: None,
                priority: String::new(),
            };
            state.follow_ups.insert(*follow_up, Arc::new(recorded));
            link_all(state, (*follow_up).into(), cites);
            if let Some(claim) = answers {
                link(state, *claim, (*follow_up).into());
            }
            Ok(Touched::DOCUMENT)
        }
        ReportEvent::FollowUpAssigned { follow_up, owner, due, ticket } => {
            let assigned = get_mut(&mut state.follow_ups, follow_up)?;
            assigned.owner.clone_from(owner);
            assigned.due = *due;
            assigned.ticket.clone_from(ticket);
            Ok(Touched::DOCUMENT)
        }
        ReportEvent::FollowUpClosed { follow_up, done, why } => {
            get_mut(&mut state.follow_ups, follow_up)?.closed =
                Some((stamp.clone(), *done, why.clone()));
            Ok(Touched::DOCUMENT)
        }
        ReportEvent::AliasSet { name, alias } => {
            if alias.is_empty() {
                state.aliases.remove(name);
            } else {
                state.aliases.insert(name.clone(), alias.clone());
            }
            Ok(Touched::DOCUMENT)
        }
        ReportEvent::Published { version, profile, upto, why } => {
            let published = Published {
                version: *version,
                profile: *profile,
                upto: *upto,
                why: why.clone(),
                stamp: stamp.clone(),
                signed: Vec::new(),
            };
            state.published.push(Arc::new(published));
            if state.find_stored_version(*version).is_some() {
                let report = Arc::make_mut(&mut state.report);
                let appendices = report.appendices.clone();
                let current = CurrentVersion { profile: *profile, appendices, is_updated: false };
                report.current_versions.push(current);
            }
            Ok(Touched::DOCUMENT)
        }
        ReportEvent::Signed { version } => {
            let found = state.published.iter_mut().find(|existing| existing.version == *version);
            let signed =
                found.ok_or_else(|| format!("names version {version}, which is not there"))?;
            Arc::make_mut(signed).signed.push(stamp.clone());
            Ok(Touched::DOCUMENT)
        }
        ReportEvent::FollowUpPrioritized { follow_up, priority } => {
            get_mut(&mut state.follow_ups, follow_up)?.priority.clone_from(priority);
            Ok(Touched::ALL)
        }
        ReportEvent::FieldWritten { field, text, cites } => {
            *state.report_field_mut(*field) =
                (!text.is_empty()).then(|| sign_text(stamp, text, cites));
            Ok(Touched::ALL)
        }
        ReportEvent::AppendicesChosen { appendices } => {
            change(state, |report| report.appendices.clone_from(appendices))
        }
        ReportEvent::EditionSet { edition } => {
            change(state, |report| report.edition = Some(*edition))
        }
        ReportEvent::VersionStored { content } => change(state, |report| {
            if let Some(content) = content {
                report.stored_versions.retain(|old| old.version != content.version);
                report.stored_versions.push(content.clone());
            }
        }),
        ReportEvent::OutlineChanged { outline } => {
            change(state, |report| report.outline = Some(Arc::new(outline.clone())))
        }
        ReportEvent::SectionEdited { edits } => change(state, |report| {
            let mut sections = report.sections.iter().map(|old| &old.value);
            if edits.text.is_none() {
                report.writings.remove(&edits.key);
            } else if !sections
                .any(|old| old.key == edits.key && old.written_at == edits.written_at)
            {
                report.writings.insert(edits.key.clone(), stamp.clone());
            }
            report.sections.retain(|old| old.value.key != edits.key);
            report.sections.push(Arc::new(Stamped::new(stamp, edits)));
        }),
        ReportEvent::SectionRestored { section } => change(state, |report| {
            report.writings.remove(section);
            report.sections.retain(|old| old.value.key != *section);
        }),
        ReportEvent::Suggested { suggestion } => change(state, |report| {
            report.suggestions.retain(|old| old.value.key != suggestion.key);
            report.suggestions.push(Arc::new(Stamped::new(stamp, suggestion)));
        }),
        ReportEvent::SuggestionSettled { key } => {
            change(state, |report| report.suggestions.retain(|old| old.value.key != *key))
        }
        ReportEvent::ReviewRequested { reviewer, .. } => change(state, |report| {
            report.reviewers.retain(|old| old.value != *reviewer);
            report.reviewers.push(Stamped::new(stamp, reviewer));
        }),
        ReportEvent::ReviewFinished { reviewer } => {
            change(state, |report| report.reviewers.retain(|old| old.value != *reviewer))
        }
        ReportEvent::Reviewed { reviewer, is_approved, comment } => change(state, |report| {
            let (stamp, is_approved, comment) = (stamp.clone(), *is_approved, comment.clone());
            report.reviewers.retain(|old| old.value != *reviewer);
            report.reviews.retain(|old| old.stamp.by != stamp.by);
            report.reviews.push(Review { stamp, is_approved, comment, changed: None });
        }),
    }
}

fn change(state: &mut State, edit: impl FnOnce(&mut ReportFacts)) -> Result<Touched, String> {
    edit(Arc::make_mut(&mut state.report));
    Ok(Touched::ALL)
}
