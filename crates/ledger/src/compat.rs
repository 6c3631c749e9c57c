//! Aliases that keep previously released paths compiling. Do not use them in new code.

pub(crate) mod action_status;
mod attributes;
mod documents;
mod markup;
pub(crate) mod modules;

pub(crate) mod root {
    pub mod docs {
        pub use crate::model::search::{SearchDocument as Doc, extract_document as doc};
    }

    pub mod house {
        pub use crate::model::system_event::SystemEvent as HouseEvent;
    }
}

pub(crate) mod actor {
    pub use crate::model::actor::{ActorKind as Nature, AuthMethod as Via};
}

pub(crate) mod command {
    pub use crate::model::command::{
        CommandResult as Made, Expectation as Expecting, FixCommand as MendCommand,
        MAX_TIMELINE_ENTRIES as MAX_MOMENTS, MAX_TIMELINE_ENTRIES as MOST_MOMENTS,
        NewTimelineEntry as NewMoment, TimelineEntryCommand as MomentCommand,
    };
}

pub(crate) mod decide {
    pub use crate::decide::summarize_events as made;
}

pub(crate) mod event {
    pub use crate::model::event::{
        AffirmedClaim as Affirmed, BlobRef as BodyRef, CitationKind as Weight,
        Measurement as Measured, PredictedQuery as Concerned, Provenance as Told,
        RewrittenEvent as Rewritten, TimelineEntryKind as MomentKind, format_time_range as between,
    };
}

pub(crate) mod history {
    pub use crate::replay::history::{
        ReplayLog as History, redaction_count as redactions, retracted_since as fell_since,
    };
}

pub(crate) mod record {
    pub use crate::model::record::{ChainError as Broken, LedgerEvent as Kinded};
}

pub(crate) mod rules {
    pub use crate::access::team::{can_start_solo, streams_to_release};
    pub use crate::rules::{
        MilestoneTime as Turn, SeriesChange as Move, TestOutcome as Look, compare_series as moves,
        could_detect as could_show, describe_change as moved, describe_effect as effect_words,
        evaluate_test as look_of, milestone_times as turns, missing_milestones as missing_turns,
        needs_second_review as one_pair_of_eyes, was_tested as was_attacked,
    };
}

pub(crate) mod state {
    pub use crate::model::state::{
        AuthoredText as Written, EvidenceKind as What, Explanation as Explained, Fix as Mended,
        MAX_WATCH_READINGS as READINGS, PredictionScore as Scored, RefuterTest as LookedFor,
        TimelineEntry as Moment, UnsentQuery as Try,
    };
}

pub(crate) mod text {
    pub use super::markup::{Block, Inline, parse, parse_inline};
    pub use crate::text::{escape_html as escaped, quote_unknown_ids as taken_over};
}

impl crate::replay::apply::Touched {
    #[doc(hidden)]
    pub const MOMENTS: Self = Self::TIMELINE;

    #[doc(hidden)]
    pub const STAND: Self = Self::STATUS_SUMMARY;

    #[doc(hidden)]
    pub const fn meets(self, other: Self) -> bool {
        self.intersects(other)
    }
}

impl crate::model::command::NewTimelineEntry {
    #[doc(hidden)]
    pub fn added(moments: &[Self]) -> String {
        Self::format_confirmation(moments)
    }
}

impl crate::model::event::Cite {
    #[doc(hidden)]
    pub fn shows(&self) -> bool {
        self.is_evidential()
    }
}

impl crate::model::event::Milestone {
    #[doc(hidden)]
    pub fn word(self) -> &'static str {
        self.as_str()
    }
}

impl crate::model::event::TimelineEntryKind {
    #[doc(hidden)]
    pub fn word(self) -> &'static str {
        self.as_str()
    }
}

impl crate::model::event::Precision {
    #[doc(hidden)]
    pub fn word(self) -> &'static str {
        self.as_str()
    }
}

impl crate::rules::Verdict {
    #[doc(hidden)]
    pub fn words(self) -> &'static str {
        self.label()
    }
}

impl crate::model::state::Done {
    #[doc(hidden)]
    pub fn said(&self) -> &crate::model::state::Stamp {
        self.latest_stamp()
    }
}

impl crate::model::state::RefuterTest {
    #[doc(hidden)]
    pub fn stands(&self, state: &crate::model::state::State) -> bool {
        self.is_active(state)
    }
}

impl crate::model::state::State {
    #[doc(hidden)]
    pub fn find_lending_period(&self) -> Option<evidence::time::Window> {
        self.find_delegation_period()
    }

    #[doc(hidden)]
    pub fn first_pass(&self) -> Option<crate::rules::alert::FirstLookStatus> {
        self.first_look_status()
    }

    #[doc(hidden)]
    pub fn has_running_pass(&self) -> bool {
        self.is_first_look_running()
    }

    #[doc(hidden)]
    pub fn find_pass_interruption(&self) -> Option<crate::rules::alert::FirstLookStatus> {
        self.find_first_look_interruption()
    }

    #[doc(hidden)]
    pub fn permits_first_pass(&self) -> bool {
        self.permits_first_look()
    }

    #[doc(hidden)]
    pub fn is_from_first_pass(&self, id: crate::id::EvidenceId) -> bool {
        self.is_from_first_look(id)
    }

    #[doc(hidden)]
    pub fn find_pass_status(
        &self,
        now: evidence::time::Micros,
    ) -> Option<crate::rules::alert::FirstLookStatus> {
        self.find_first_look_status(now)
    }

    #[doc(hidden)]
    pub fn find_body(&self, id: crate::id::EvidenceId) -> Option<&crate::model::event::BlobRef> {
        self.find_blob(id)
    }

    #[doc(hidden)]
    pub fn fall_of(
        &self,
        claim: impl Into<crate::id::AnyId>,
    ) -> Option<&std::sync::Arc<crate::model::state::Retraction>> {
        self.retraction_of(claim)
    }

    #[doc(hidden)]
    pub fn said_at(&self, claim: crate::id::AnyId) -> Option<evidence::time::Micros> {
        self.claimed_at(claim)
    }
}

pub(crate) mod post_mortem {
    pub use super::documents::{accept_published_draft, brief, build_with_open_points};
    pub use crate::model::publication::{attribute_for, section_text};
    pub use crate::post_mortem::{ExportOptions as Imprint, diff as since};
    pub use crate::proof::CELL_SEPARATOR;
    pub use crate::view::pass_summary::{PassDraft, pass_draft};
}

pub(crate) mod timeline {
    pub use crate::rules::steps::trigger::{Trigger, list_triggers};
    pub use crate::timeline::{Revision as Said, extent as whole, lane_width as lanes_within};
}

pub(crate) mod view {
    pub use crate::view::{describe_result as shown, investigation as room, item as thing};
}

pub(crate) mod view_changes {
    pub use crate::view::changes::StateChange as Moved;
}

pub(crate) mod view_chip {
    pub use crate::view::chip::ItemStatus as Standing;
}

pub(crate) mod view_finding {
    pub use crate::view::finding::FixView as MendedView;
}

pub(crate) mod view_hypothesis {
    pub use crate::view::hypothesis::{NextQuestionReason as NextWhy, RefuterCheckRow as LookRow};
}

pub(crate) mod view_item {
    pub use crate::view::item::{ItemPage as ThingPage, item_page as thing_page};
}

pub(crate) mod view_note {
    pub use crate::view::note::Author as Voice;
}

pub(crate) mod view_parts {
    pub use crate::view::parts::{
        Attribution as By, CorroborationView as Streams, ResultDisplay as Shown,
        ResultKind as Sign, RetractedDependency as Fall, RetractionSummary as Beside,
        RetractionWarning as Marked,
    };
}

pub(crate) mod view_post_mortem {
    pub use super::documents::{post_mortem_editor, post_mortem_editor_with_numbers};
}

pub(crate) mod view_stream {
    pub use crate::view::stream::HistoryRow as TryRow;
}

pub(crate) mod view_timeline {
    pub use crate::view::timeline::{
        TimelineParams as TimelineAsk, draw_standalone as drawn_alone, draw_window as drawn,
    };
}

pub(crate) mod view_steps {
    pub use crate::rules::steps::claims::claim_of_finding;
    pub use crate::rules::steps::rows::{
        draft_steps, explanation_with_steps, find_own_hypothesis, main_hypothesis,
    };
}

pub(crate) mod proof {
    pub use crate::rules::steps::claims::{draft_claim, find_claim};
}

pub(crate) mod solo {
    pub use crate::model::webhook::{
        MOVED_NOTIFICATION_TITLE, NOTIFICATION_TITLE, WEBHOOK_LABEL, WEBHOOK_STREAM,
        is_notification,
    };
}

pub(crate) mod agents {
    pub use crate::decide::joining::{Wanted, plan_joining};
}

pub(crate) mod transfers {
    pub use crate::decide::transfers::{
        check_merge, find_movable_alert, list_last_reports, plan_arrival, plan_completion,
        plan_merge, plan_move,
    };
}

pub(crate) mod post_mortem_published {
    pub use crate::model::publication::{encode_appendices, restore_edition};
}

impl crate::post_mortem::Lint {
    #[doc(hidden)]
    pub fn words(&self) -> String {
        self.message()
    }

    #[doc(hidden)]
    pub fn opens(&self) -> Option<crate::id::AnyId> {
        self.target()
    }
}

impl crate::timeline::Kind {
    #[doc(hidden)]
    pub fn word(self) -> &'static str {
        self.label()
    }
}

impl crate::view::timeline::TimelineParams {
    #[doc(hidden)]
    pub fn address(self, slug: &crate::id::Slug) -> String {
        self.url(slug)
    }

    #[doc(hidden)]
    pub fn address_of(self, slug: &crate::id::Slug, file: &str) -> String {
        self.file_url(slug, file)
    }
}

pub(crate) mod id {
    pub use crate::id::{BlobId as BodyId, TimelineEntryId as MomentId};
}

pub(crate) mod alert {
    pub use crate::rules::alert::{
        FirstLookStatus as PassStatus, MAX_FIRST_LOOK_SECS as MAX_PASS_SECS,
    };
}

pub(crate) mod view_moment {
    pub use crate::view::timeline_entry::{
        TimelineEntryPage as MomentPage, TimelineEntryView as MomentView,
        list_timeline_entries as moments, timeline_entry_page as moment_page,
    };
}

pub(crate) mod view_war_room {
    pub use crate::view::investigation::{
        InvestigationView as WarRoom, investigation_view as war_room,
    };
}

impl crate::model::state::Evidence {
    #[doc(hidden)]
    pub fn body(&self) -> Option<&crate::model::event::BlobRef> {
        self.blob()
    }
}
