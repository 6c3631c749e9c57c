//! The start of a briefing: the alert, the leads, the changes and earlier incidents.
//!
//! It gets the room that the rest of the briefing leaves, and takes the first of [`SIZES`] that fits.
//! So a new incident has all of it, and one with many findings only its summary and first lead.
//! The changes at the onset are part of every size.

use self::OrderDetail::{Omitted, Titles, Whole};
use super::alert::{FirstLookProgress, OpeningAlert, describe_alert};
use super::changes::{MAX_CHANGES, RecentChange, describe_changes, load_changes, rank_changes};
use super::history::{FaultHistory, describe_history};
use super::leads::Leads;
use crate::context::Context;
use crate::operations::analyses::changes::LatestScans;
use crate::operations::lessons::{EarlierIncident, Lessons, describe_lessons, list_earlier};
use crate::paging::measure;
use crate::problem::Problem;
use ledger::rules::root_cause;
use service_types::alerts::Present;
use service_types::changes::FIRST_ROWS;
use services::AlertService;

/// The most entries of each list.
struct Size {
    order: OrderDetail,
    services: usize,
    changes: usize,
    commits: usize,
    earlier: usize,
}

/// How much of the list of leads is given.
enum OrderDetail {
    Whole,
    Titles,
    Omitted,
}

const SIZES: [Size; 9] = [
    Size { order: Whole, services: FIRST_ROWS, changes: MAX_CHANGES, commits: 20, earlier: 3 },
    Size { order: Whole, services: FIRST_ROWS, changes: MAX_CHANGES, commits: 14, earlier: 2 },
    Size { order: Whole, services: FIRST_ROWS, changes: 6, commits: 12, earlier: 1 },
    Size { order: Whole, services: FIRST_ROWS, changes: 5, commits: 8, earlier: 1 },
    Size { order: Titles, services: FIRST_ROWS, changes: 5, commits: 8, earlier: 1 },
    Size { order: Titles, services: FIRST_ROWS, changes: 3, commits: 8, earlier: 1 },
    Size { order: Titles, services: 2, changes: 3, commits: 4, earlier: 0 },
    Size { order: Titles, services: 1, changes: 2, commits: 0, earlier: 0 },
    Size { order: Omitted, services: 0, changes: 0, commits: 0, earlier: 0 },
];
/// For the names of the fields, and the counts of what was left out.
const FRAME_BYTES: usize = 150;

#[derive(Default)]
pub(super) struct Opening {
    pub alert: Option<OpeningAlert>,
    pub history: Option<FaultHistory>,
    pub leads: Option<Leads>,
    pub changes: Option<Vec<RecentChange>>,
    pub omitted_changes: Option<usize>,
    pub lessons: Option<Lessons>,
    pub earlier_incidents: Option<Vec<EarlierIncident>>,
}

pub(super) async fn build_opening(
    context: &Context,
    max_bytes: usize,
    loaded: Option<Box<LatestScans>>,
    present: Option<&Present>,
) -> Result<Opening, Problem> {
    let Context { slug, state, .. } = context;
    let report = context.engine().alerts.report_alert(context.session(), slug, state).await?;
    let report = report.unwrap_or_default();
    let read = present.map(|present| present.lanes.clone());
    let lanes = read.filter(|lanes| !lanes.rules.is_empty()).unwrap_or_else(|| state.list_lanes());
    let mut opening = Opening {
        alert: describe_alert(context, &report, present, &lanes).await,
        history: describe_history(state, &lanes),
        ..Opening::default()
    };
    let is_closed = state.incident.as_ref().is_some_and(|incident| incident.closed.is_some());
    let has_root_cause = root_cause(state).is_some();
    if has_root_cause || is_closed {
        opening.lessons = describe_lessons(state);
    }
    let scans = match loaded {
        Some(scans) => Some(Ok(*scans)),
        None => context.limit_to_deadline(LatestScans::load(context)).await,
    };
    // The rest of the briefing needs no scan, so it must not fail with them.
    let Some(Ok(scans)) = scans else {
        opening.leads = (!has_root_cause)
            .then(|| Leads::unreadable(FirstLookProgress::of(context), &report.skipped));
        return Ok(opening);
    };
    let change_count = rank_changes(state, &scans).len();
    let changes = load_changes(context, &scans).await;
    let set_changes = |opening: &mut Opening, shown: Vec<RecentChange>| {
        opening.omitted_changes = Some(change_count - shown.len()).filter(|count| *count > 0);
        // An empty list says that the scans found none.
        opening.changes = scans.summarize(state).map(|_| shown);
    };
    // Like the overview, the briefing omits the leads once there is a root cause.
    if has_root_cause {
        set_changes(&mut opening, describe_changes(&changes, 0, 0));
        return Ok(opening);
    }
    let mut earlier = list_earlier(context).await?;
    let fixed_bytes = FRAME_BYTES + measure(&(&opening.alert, &opening.history, &opening.lessons));
    for size in SIZES {
        let mut leads = Leads::new(context, &scans, &report.skipped, size.services);
        match (size.order, leads.order.as_mut()) {
            (Titles, Some(order)) => {
                order.drop_facts();
            }
            (Omitted, _) => leads.order = None,
            _ => {}
        }
        let shown = describe_changes(&changes, size.changes, size.commits);
        earlier.truncate(size.earlier);
        let bytes = fixed_bytes + measure(&(&leads, &shown, &earlier));
        opening.leads = Some(leads);
        set_changes(&mut opening, shown);
        if bytes <= max_bytes {
            break;
        }
    }
    opening.earlier_incidents = (!earlier.is_empty()).then_some(earlier);
    Ok(opening)
}
