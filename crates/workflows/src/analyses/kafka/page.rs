//! Shows the live readings of a Kafka cluster on its pages.

use super::Kafka;
use crate::following::kafka::{Cluster, Content, Detail, Partitions, Topic};
use analysis::framework::selection::query_of;
use core_services::requests::actors::signed_in;
use core_services::requests::refusal::refuse;
use evidence::reading::Table;
use evidence::time::{Micros, TimeContext};
use kafka::placement::Placement;
use kafka::{PartitionChoice, origin_of};
use kafka_analysis::leadership;
use kafka_analysis::placement::{
    PlacementAsk, display_placement, list_alert_choices, tabulate_partitions,
};
use ledger::model::state::State;
use service_types::analyses::Params;
use service_types::error::ApiError;
use service_types::kafka_readings::FollowedPage;
use service_types::leaders::Leaders;
use service_types::placement::{Measure, PartitionTable};
use services::caller::Session;

/// What the live Leadership page shows, before it is drawn.
struct LivePartitions {
    leaders: Leaders,
    /// Why the counts are old.
    problem: Option<String>,
    ask: PlacementAsk,
    placement: Placement,
    wants_fetch: bool,
    /// Why the placement has only counts, although the source could have more.
    placement_problem: Option<String>,
}

/// The error says why the page has no counts.
type Shown = Result<LivePartitions, String>;

impl Kafka {
    pub(super) async fn read_kafka_page(
        &self,
        session: &Session,
        state: &State,
        cluster: &Cluster,
        params: &Params,
    ) -> Result<FollowedPage, ApiError> {
        let mut page =
            FollowedPage { stream: Some(cluster.stream.key.clone()), ..FollowedPage::default() };
        if let Topic::Groups = cluster.topic {
            let viewer = signed_in(session)?.actor.id.clone();
            let reading = self.follower.read_briefly(cluster.clone(), viewer).await?;
            if let Some(Content::Groups(groups)) = reading.content {
                page.reading = Some(*groups);
            }
            return Ok(FollowedPage { problem: reading.problem, ..page });
        }
        let live =
            match Box::pin(self.read_live_partitions(session, state, cluster, params)).await? {
                Ok(live) => live,
                Err(problem) => return Ok(FollowedPage { problem: Some(problem), ..page }),
            };
        let mut display = display_placement(&live.placement, &live.leaders.choice, &live.ask);
        // The sentence follows the headline, so it must not be about other partitions than that counts.
        if has_changed_since(&live.leaders, display.table.at) {
            display.sentence.clear();
        }
        let shortfall = describe_shortfall(&live.leaders, &display.table);
        let context = self.analyzer.open_context(&cluster.ledger, state);
        let mut reading = leadership::draw_page_reading(&context, live.leaders).await?;
        reading.caveats.extend(live.placement_problem.into_iter().chain(shortfall));
        reading.placement = Some(display);
        reading.wants_fetch = live.wants_fetch;
        Ok(FollowedPage { problem: live.problem, reading: Some(reading), ..page })
    }

    pub(super) async fn tabulate_live(
        &self,
        session: &Session,
        state: &State,
        cluster: &Cluster,
        params: &Params,
    ) -> Result<Table, ApiError> {
        let live = Box::pin(self.read_live_partitions(session, state, cluster, params)).await?;
        let live = live.map_err(|problem| {
            let why = problem.trim_end_matches('.');
            refuse(
                "could not list the partitions",
                why,
                "Open the page again, and download what it shows.",
            )
        })?;
        let mut table = tabulate_partitions(&live.placement, &live.ask);
        let population = match &live.leaders.choice {
            choice @ PartitionChoice::Cluster => {
                let shown = display_placement(&live.placement, choice, &live.ask).table;
                describe_shortfall(&live.leaders, &shown)
                    .map(|_| leadership::EXPORTED_TOPICS.to_owned())
            }
            choice => Some(choice.describe()),
        };
        leadership::annotate_file(&mut table, population.as_deref());
        Ok(table)
    }

    async fn read_live_partitions(
        &self,
        session: &Session,
        state: &State,
        cluster: &Cluster,
        params: &Params,
    ) -> Result<Shown, ApiError> {
        let (viewer, now) = (&signed_in(session)?.actor.id, self.clock.now());
        let times = state.anchor_times(TimeContext::new(now));
        let parse = |name: &'static str| times.parse_optional(name, &params.get(name));
        let (minute, then) = match (parse("minute"), parse("then")) {
            (Ok(minute), Ok(then)) => (minute, then),
            (Err(error), _) | (_, Err(error)) => return Ok(Err(error.to_string())),
        };
        let counts = match PartitionChoice::parse(&params.get("topics")) {
            None => self.count_default(viewer, state, cluster).await?,
            Some(choice) => {
                let is_on_record = is_on_record(state, &choice);
                if !is_on_record && !self.may_query(session, state, cluster).await? {
                    return Ok(Err(format!(
                        "Counting the partitions of {} needs the right to query the stream {}.",
                        choice.describe(),
                        cluster.stream.key,
                    )));
                }
                self.count_choice(viewer, cluster, choice, is_on_record).await?
            }
        };
        let problem = counts.reading.problem.clone();
        let Some(mut leaders) = counts.to_leaders(minute, now) else {
            let gap = minute
                .map(|at| format!("The live history has no counts for {} UTC.", at.day_time()));
            return Ok(Err(problem.or(gap).unwrap_or_default()));
        };
        leaders.is_live &= cluster.at.is_none();

        let subject = Partitions {
            cluster: cluster.clone(),
            choice: counts.choice,
            is_on_record: counts.is_on_record,
            detail: Detail::Placement,
        };
        let placed = self.follower.read_briefly(subject, viewer.clone()).await?;
        let wants_fetch = placed.content == Some(Content::LargePlacement);
        let (placement, placement_problem) = match placed.content {
            Some(Content::Placement(placement))
                if placed.problem.is_none() || problem.is_some() =>
            {
                (*placement, None)
            }
            _ => {
                let why = placed.problem.filter(|_| !placed.lacks_metrics && problem.is_none());
                let why = why.map(|why| format!("Single partitions are not shown. {why}"));
                (leadership::place_counts(&leaders, then), why)
            }
        };
        let measure = Measure::find(&params.get("sum")).unwrap_or_default();
        let ask = PlacementAsk { at: leaders.at, then, measure, leader: params.get("leader") };
        Ok(Ok(LivePartitions { leaders, problem, ask, placement, wants_fetch, placement_problem }))
    }

    async fn may_query(
        &self,
        session: &Session,
        state: &State,
        cluster: &Cluster,
    ) -> Result<bool, ApiError> {
        match self.access.authorize_lookup(state, &session.caller()?, &cluster.stream.key).await {
            Err(ApiError::Refused { .. }) => Ok(false),
            authorized => authorized.map(|()| true),
        }
    }
}

/// Whether the incident itself has the choice, so that reading it tells nothing that a viewer chose.
pub(super) fn is_on_record(state: &State, choice: &PartitionChoice) -> bool {
    let active = state.evidence.values().filter(|record| !state.is_retracted(record.id));
    let mut queries = active.filter_map(|record| Some(query_of(record)?.0.ask.text()));
    *choice == PartitionChoice::Cluster
        || list_alert_choices(state).contains(choice)
        || queries.any(|text| {
            origin_of(text).is_some() && PartitionChoice::of_query(text).as_ref() == Some(choice)
        })
}

fn describe_shortfall(leaders: &Leaders, table: &PartitionTable) -> Option<String> {
    let counts = leaders.brokers.iter().filter_map(|broker| broker.led);
    leadership::describe_shortfall(table, counts.fold(0, u64::saturating_add))
}

/// Whether a count differs between `earlier` and the time that is shown.
fn has_changed_since(leaders: &Leaders, earlier: Micros) -> bool {
    earlier < leaders.at
        && leaders
            .brokers
            .iter()
            .any(|broker| broker.find_led(earlier).unwrap_or(0) != broker.led.unwrap_or(0))
}
