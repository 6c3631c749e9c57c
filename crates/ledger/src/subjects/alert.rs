//! Alerts, their episodes and the first look.

use crate::model::state::{Stamp, State};
use crate::model::synopsis::Synopsis;
use crate::model::wording::{Row, Wording};
use crate::replay::apply::Touched;
use serde::{Deserialize, Serialize};

pub mod transfers;
pub(crate) mod unconverted;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum AlertEvent {}

/// What is known about the alerts.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Alerts {}

impl AlertEvent {
    pub(crate) fn synopsis(&self) -> Synopsis<'_> {
        match *self {}
    }

    pub(crate) fn describe(&self, _wording: &Wording<'_>) -> Option<Row> {
        match *self {}
    }
}

pub(crate) fn apply(
    _state: &mut State,
    _stamp: &Stamp,
    event: &AlertEvent,
) -> Result<Touched, String> {
    match *event {}
}
