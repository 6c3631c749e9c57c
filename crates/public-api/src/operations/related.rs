//! The incidents that may be the same outage, and moving alerts between incidents.

use super::incidents::Incident;
use crate::context::Context;
use crate::operation::{Access, Operation, Route};
use crate::problem::Problem;
use ledger::id::{Slug, TimelineEntryId};
use serde::{Deserialize, Serialize};
use service_types::related::LinkKind;
use services::AlertService;
use utoipa::ToSchema;

pub(super) fn operations() -> Vec<Operation> {
    let operations = [
        Operation::new("list_related", Route::Get("/related"), Access::Read, list_related).describe(
            "List the open incidents that began at about the same time, and those that alerts have \
             moved to or from.",
        ),
        Operation::new("merge_incident", Route::Post("/merge"), Access::PeopleOnly, merge_incident)
            .describe(
                "Move another incident's alerts here, and close it. Repeating the call changes \
                 nothing.",
            ),
        Operation::new(
            "move_alert",
            Route::Post("/alerts/{id}/move"),
            Access::PeopleOnly,
            move_alert,
        )
        .describe(
            "Move one alert into an incident of its own, and return that. Repeating the call returns \
             the same incident.",
        ),
    ];
    operations.map(Operation::rest_only).into()
}

#[derive(Deserialize, ToSchema)]
struct ListRelated {
    /// `incident` lists only the nearby incidents in this incident's scope, and counts the others.
    #[schema(inline)]
    scope: Option<RelatedScope>,
}

#[derive(Clone, Copy, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum RelatedScope {
    Incident,
}

#[derive(Serialize, ToSchema)]
struct RelatedIncidents {
    /// The nearest in time first.
    nearby: Vec<NearbyIncident>,
    /// How many more of those there are.
    unlisted: usize,
    /// With `scope`, how many nearby incidents lie outside it.
    #[serde(skip_serializing_if = "Option::is_none")]
    outside_scope: Option<usize>,
    linked: Vec<LinkedIncident>,
}

#[derive(Serialize, ToSchema)]
struct NearbyIncident {
    slug: String,
    title: String,
    /// How long after this incident it began. Negative if it began before.
    offset_secs: i64,
    /// Whether you may merge it into this incident.
    can_merge: bool,
}

#[derive(Serialize, ToSchema)]
struct LinkedIncident {
    slug: String,
    title: String,
    link: IncidentLink,
}

/// What happened, as seen from this incident.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum IncidentLink {
    MergedInto,
    MergedFrom,
    AlertMovedTo,
    AlertMovedFrom,
}

async fn list_related(context: Context, input: ListRelated) -> Result<RelatedIncidents, Problem> {
    let (engine, session) = (context.engine(), context.session());
    let is_scoped = matches!(input.scope, Some(RelatedScope::Incident));
    let relatives = engine.alerts.list_related(session, &context.slug, is_scoped).await?;
    let nearby = relatives.nearby.into_iter().map(|other| NearbyIncident {
        slug: other.slug.0,
        title: other.title,
        offset_secs: other.offset_secs,
        can_merge: other.can_merge,
    });
    let linked = relatives.links.into_iter().map(|other| LinkedIncident {
        slug: other.slug.0,
        title: other.title,
        link: match other.kind {
            LinkKind::MergedInto => IncidentLink::MergedInto,
            LinkKind::MergedFrom => IncidentLink::MergedFrom,
            LinkKind::AlertMovedTo => IncidentLink::AlertMovedTo,
            LinkKind::AlertMovedFrom => IncidentLink::AlertMovedFrom,
        },
    });
    Ok(RelatedIncidents {
        nearby: nearby.collect(),
        unlisted: relatives.unlisted,
        outside_scope: input.scope.map(|_| relatives.outside_count),
        linked: linked.collect(),
    })
}

#[derive(Deserialize, ToSchema)]
struct MergeIncident {
    /// The slug of the incident to close.
    other: String,
}

async fn merge_incident(
    context: Context,
    input: MergeIncident,
) -> Result<RelatedIncidents, Problem> {
    context
        .engine()
        .alerts
        .merge_incident(context.session(), &context.slug, &Slug(input.other))
        .await?;
    list_related(context, ListRelated { scope: None }).await
}

#[derive(Deserialize, ToSchema)]
struct MoveAlert {
    /// One of the alert's timeline entries.
    #[schema(value_type = String, example = "M-3")]
    id: TimelineEntryId,
}

async fn move_alert(context: Context, input: MoveAlert) -> Result<Incident, Problem> {
    let (engine, session) = (context.engine(), context.session());
    let slug = engine.alerts.move_alert_out(session, &context.slug, input.id).await?;
    let (_, state) = engine.access.authorize_incident(session, &slug).await?;
    Incident::from_state(engine, &slug, &state)
}
