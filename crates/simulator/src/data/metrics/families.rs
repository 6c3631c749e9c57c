//! The metrics of the cluster. Each is defined once, in terms of a [`Model`].

pub(crate) mod brokers;
pub(crate) mod consumers;
mod kubernetes;
pub(crate) mod machines;
pub(crate) mod network;
pub mod requests;
mod rules;

use super::catalog::Catalog;
use super::model::{ConvoyModel, DrillModel, Model};

pub(crate) fn add_to_convoy(catalog: &mut Catalog<ConvoyModel>) {
    add_shared(catalog);
    rules::add_reported_figures(catalog);
}

pub(crate) fn add_to_drill(catalog: &mut Catalog<DrillModel>) {
    add_shared(catalog);
    consumers::add_replicas_and_offsets(catalog);
    kubernetes::add(catalog);
    rules::add_alerts(catalog);
}

fn add_shared<M: Model>(catalog: &mut Catalog<M>) {
    brokers::add(catalog);
    requests::add(catalog);
    network::add(catalog);
    consumers::add(catalog);
    machines::add(catalog);
    rules::add(catalog);
}
