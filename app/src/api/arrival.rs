//! The data of a newcomer's brief.

use super::codec::Text;
use crate::markup::changes::lead_link::LeadLink;
use evidence::time::Micros;
use ledger::id::{Slug, StreamKey};
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use server_fn::codec::GetUrl;
use service_types::error::ApiError;
use views::arrival::Arrival;

#[cfg(feature = "ssr")]
use super::request::request_context;
#[cfg(feature = "ssr")]
use service_types::alerts::FirstLeads;
#[cfg(feature = "ssr")]
use service_types::changes::{ServiceState, Target};
#[cfg(feature = "ssr")]
use views::arrival::build_arrival;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ArrivalData {
    pub(crate) arrival: Arrival,
    /// The leads of the first look that have a query, best first.
    pub(crate) leads: Vec<StreamLead>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct StreamLead {
    pub stream: StreamKey,
    pub text: String,
    pub link: LeadLink,
}

#[server(prefix = "/rpc", endpoint = "arrival", input = GetUrl, output = Text)]
pub async fn read_arrival(
    slug: Slug,
    #[server(default)] at: Option<Micros>,
) -> Result<ArrivalData, ApiError> {
    let (backend, session) = request_context().await?;
    let snapshot = backend.incidents.load_snapshot(&session, &slug, at).await?;
    let arrival = build_arrival(&snapshot.state, &snapshot.names, &snapshot.frame.me.actor.id)
        .ok_or(ApiError::Missing)?;
    let report = backend.alerts.report_alert(&session, &slug, &snapshot.state).await?;
    let first = report.and_then(|report| report.leads);
    let leads = first.map(|first| list_leads(&slug, &first)).unwrap_or_default();
    Ok(ArrivalData { arrival, leads })
}

#[cfg(feature = "ssr")]
fn list_leads(slug: &Slug, first: &FirstLeads) -> Vec<StreamLead> {
    let mut leads = Vec::new();
    for service in first.view.services.iter().filter(|row| row.state == ServiceState::StandsOut) {
        for sentence in &service.sentences {
            if let Some(Target::Query { stream, .. }) = &sentence.target {
                leads.push(StreamLead {
                    stream: stream.clone(),
                    text: format!("{}: {}", service.name, sentence.text),
                    link: LeadLink::of_recorded(slug, service, sentence),
                });
            }
        }
    }
    leads
}
