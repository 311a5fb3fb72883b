"""The node of puzzle-primary: a replica executes what the primary has ordered, without waiting for any votes."""
from pbft_replica import DrawnReplica, pbft


class TrustsThePrimary(DrawnReplica):
    def look(self, number: int) -> None:
        digest = self.orders.get((self.view, number))
        if self.active and digest is not None and self.is_acceptable(number, digest):
            self.decided[number] = digest
            self.execute()

    def be_patient(self) -> None:
        """It never suspects the primary, so no view change ends the attack."""


pbft.main(TrustsThePrimary)
