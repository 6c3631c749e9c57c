//! Joins the service traits, each of which is implemented beside the code that it calls.

use crate::Engine;
use crate::requests::zones::zone;
use api::administration::Administration;
use api::alerts::Alerts;
use api::analyses::Analyses;
use api::credentials::Credentials;
use api::error::ApiError;
use api::explore::Explorer;
use api::files::Files;
use api::numbers::Numbers;
use api::related::Related;
use api::scope::Scopes;
use api::services::Services;
use evidence::time::{Micros, Zone};
use std::sync::Arc;

impl Engine {
    /// The engine as pages and server functions use it.
    // Inlining would compile the services again in the calling crate.
    #[inline(never)]
    pub fn to_services(&self) -> Arc<dyn Services> {
        Arc::new(self.clone())
    }
}

impl Services for Engine {
    fn now(&self) -> Micros {
        self.clock.now()
    }

    fn find_zone(&self, name: &str, around: Micros) -> Option<Zone> {
        zone(name, around)
    }

    fn alerts(&self) -> Result<&dyn Alerts, ApiError> {
        Ok(self)
    }

    fn analyses(&self) -> Result<&dyn Analyses, ApiError> {
        Ok(self)
    }

    fn credentials(&self) -> Result<&dyn Credentials, ApiError> {
        Ok(self)
    }

    fn explorer(&self) -> Result<&dyn Explorer, ApiError> {
        Ok(self)
    }

    fn files(&self) -> Result<&dyn Files, ApiError> {
        Ok(self)
    }

    fn numbers(&self) -> Result<&dyn Numbers, ApiError> {
        Ok(self)
    }

    fn scopes(&self) -> Result<&dyn Scopes, ApiError> {
        Ok(self)
    }

    fn related(&self) -> Result<&dyn Related, ApiError> {
        Ok(self)
    }

    fn administration(&self) -> Result<&dyn Administration, ApiError> {
        Ok(self)
    }

    fn uses_https(&self) -> bool {
        self.public_url.starts_with("https://")
    }
}
