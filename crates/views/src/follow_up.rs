//! Views of follow-up tasks.

use crate::chip::Chips;
use crate::context::{ReferencedIds, ViewContext};
use crate::hypothesis_board::earlier_texts;
use crate::parts::{Attribution, RetractionWarning};
use evidence::time::Micros;
use ledger::id::{ActorId, AnyId, FollowUpId};
use ledger::model::actor::Names;
use ledger::model::state::{FollowUp, State};
use ledger::text::{Prose, headline, one_line};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use serde::{Deserialize, Serialize};

const MAX_TICKET_TITLE_CHARS: usize = 100;
/// Keeps the URL within the 8 kB that trackers accept.
const MAX_TICKET_TEXT_CHARS: usize = 600;
/// All but the unreserved characters of RFC 3986.
const RESERVED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');

/// A due date is stored as the start of its day, and the owner has all of that day.
pub fn is_overdue(due: Micros, now: Micros) -> bool {
    due.plus_secs(86_400) <= now
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FollowUpRow {
    pub id: FollowUpId,
    pub text: Prose,
    /// The claim it addresses.
    pub answers: Option<AnyId>,
    /// A team or role; may be empty.
    pub owner: String,
    pub due: Option<Micros>,
    /// The ticket URL; may be empty.
    pub ticket: String,
    pub recorded: Attribution,
    /// Who closed it, whether it was completed, and the reason.
    pub closed: Option<(Attribution, bool, Prose)>,
    /// Set if this depends on a retracted claim.
    pub marked: Option<RetractionWarning>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FollowUpPage {
    pub row: FollowUpRow,
    /// The texts before each edit, the newest first.
    pub earlier: Vec<Prose>,
    pub chips: Chips,
}

pub fn follow_up_page(
    state: &State,
    names: &Names,
    viewer: &ActorId,
    id: FollowUpId,
) -> Option<FollowUpPage> {
    let context = ViewContext::new(state, names, viewer);
    let row = follow_up_row(&context, state.follow_ups.get(&id)?);
    let mut referenced = ReferencedIds::default();
    collect_ids(&row, &mut referenced);
    let earlier = earlier_texts(state, id.into());
    earlier.iter().for_each(|text| referenced.text(text));
    Some(FollowUpPage { chips: context.chips(&referenced), row, earlier })
}

impl FollowUpRow {
    /// Fills in the `{title}` and `{description}` of an issue tracker's URL. `link` leads back to
    /// the follow-up.
    pub fn fill_ticket_url(&self, template: &str, link: &str) -> String {
        let title = headline(&self.text.0, MAX_TICKET_TITLE_CHARS);
        let text = one_line(&self.text.0, MAX_TICKET_TEXT_CHARS);
        let encode = |text: &str| utf8_percent_encode(text, RESERVED).to_string();
        template
            .replace("{title}", &encode(&title))
            .replace("{description}", &encode(&format!("{text}\n\nFollow-up: {link}")))
    }
}

pub fn follow_up_row(context: &ViewContext<'_>, follow_up: &FollowUp) -> FollowUpRow {
    let closed = follow_up.closed.as_ref();
    FollowUpRow {
        id: follow_up.id,
        text: Prose(follow_up.text.clone()),
        answers: follow_up.answers,
        owner: follow_up.owner.clone(),
        due: follow_up.due,
        ticket: follow_up.ticket.clone(),
        recorded: context.attribution(&follow_up.recorded),
        closed: closed
            .map(|(stamp, done, why)| (context.attribution(stamp), *done, Prose(why.clone()))),
        marked: context.impact.for_item(follow_up.id.into()),
    }
}

pub fn collect_ids(row: &FollowUpRow, referenced: &mut ReferencedIds) {
    referenced.ids(&[AnyId::from(row.id)]);
    referenced.ids(&row.answers.into_iter().collect::<Vec<_>>());
    referenced.text(&row.text);
    if let Some((_, _, why)) = &row.closed {
        referenced.text(why);
    }
    referenced.warning(row.marked.as_ref());
}
